BasedOnStyle: Google
ColumnLimit: 120
