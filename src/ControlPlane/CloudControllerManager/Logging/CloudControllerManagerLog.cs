using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.CloudControllerManager.Logging;

internal static partial class CloudControllerManagerLog
{
    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Error syncing the load balancer of {Service}, trying again in {Seconds} s: {Problem}")]
    public static partial void LoadBalancerFailed(this ILogger log, string service, string problem, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Waiting for the cloud provider at {Address}: {Problem}")]
    public static partial void ProviderUnavailable(this ILogger log, string address, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "Deleting node {Node} because it does not exist in the cloud provider")]
    public static partial void DeletingNode(this ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Error asking the cloud provider for the instance of node {Node}: {Problem}")]
    public static partial void InstanceUnknown(this ILogger log, string node, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Error reconciling routes: {Problem}")]
    public static partial void RoutesFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Action} the route to {Cidr} through node {Node}")]
    public static partial void RouteChanged(this ILogger log, string action, string cidr, string node);
}
