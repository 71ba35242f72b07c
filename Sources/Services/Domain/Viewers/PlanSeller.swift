// All that other services know of billing. Where there is no seller, plans are free and support sets them.

import Web

public protocol PlanSeller: AnyObject {
  /// For a customer who wants to play without a subscription.
  var noPlan: Problem { get }
  /// For support, who wants to set a plan directly.
  var planIsBought: Problem { get }
}
