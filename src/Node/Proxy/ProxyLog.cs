using Microsoft.Extensions.Logging;

namespace MiniKube.Node.Proxy;

internal static partial class ProxyLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Starting proxy for node {Node}, pods in {ClusterCidr}, with {Mode}")]
    public static partial void Starting(this ILogger log, string node, string clusterCidr, string mode);

    [LoggerMessage(Level = LogLevel.Information,
        Message = "Synced rules: {Chains} chains written for {Ports} Service ports in {Milliseconds:F1} ms")]
    public static partial void RulesSynced(this ILogger log, int chains, int ports, double milliseconds);

    [LoggerMessage(Level = LogLevel.Information,
        Message = "Synced network policies: {Chains} chains written for {Policies} policies in {Milliseconds:F1} ms")]
    public static partial void PoliciesSynced(this ILogger log, int chains, int policies, double milliseconds);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Network policies that allow nothing, because those of their namespace need more than {Most} rules: [{Policies}]{Limit}")]
    public static partial void PoliciesTooLarge(this ILogger log, string policies, int most, string limit);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Service}: {Problem}")]
    public static partial void ServiceTooLarge(this ILogger log, string service, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot watch the addresses that the container runtime gives to pods: {Problem}")]
    public static partial void AddressesNotWatched(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot read the pods of this node, so namespace limits omit new ones: {Problem}")]
    public static partial void LocalPodsNotRead(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Somebody else has changed the rules; restoring them")]
    public static partial void RulesLost(this ILogger log);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Restored the {What} of the pod at {Address}, which somebody else had removed")]
    public static partial void PodRepaired(this ILogger log, string what, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "Route to pods {Destination} via {Gateway}")]
    public static partial void RouteSet(this ILogger log, string destination, string gateway);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No route to pods {Destination} via {Gateway}; will keep trying: {Problem}")]
    public static partial void RouteRefused(this ILogger log, string destination, string gateway, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "Removed route to pods {Destination}")]
    public static partial void RouteRemoved(this ILogger log, string destination);

    [LoggerMessage(Level = LogLevel.Information, Message = "Tunnel {Device} is up, from {Address} with MTU {Mtu}")]
    public static partial void TunnelReady(this ILogger log, string device, string address, int mtu);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot set up the pod network; will keep trying: {Problem}")]
    public static partial void PodNetworkFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node answers for the load balancer addresses {Addresses}")]
    public static partial void AddressesHeld(this ILogger log, IEnumerable<string> addresses);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not announce load balancer addresses: {Problem}")]
    public static partial void AddressesNotAnnounced(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "Using {Program}, because the kernel does not support the default variant")]
    public static partial void IptablesChosen(this ILogger log, string program);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The kernel lacks {Feature}, so {Consequence}")]
    public static partial void FeatureMissing(this ILogger log, string feature, string consequence);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Kernel setting refused: {Problem}")]
    public static partial void SettingRefused(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not delete connection tracking entries: {Problem}")]
    public static partial void ConntrackFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not read the counters of the rules: {Problem}")]
    public static partial void CountersNotRead(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "Removed all rules and routes of the proxy")]
    public static partial void CleanedUp(this ILogger log);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "The node is running out of {Resource}; removing the connections of the largest clients: {Clients}{Limit}")]
    public static partial void RemovingConnections(this ILogger log, string resource, string clients, string limit);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Namespace {Name} exceeded its rate limit for {Kind}: {Packets} packets dropped{Limit}")]
    public static partial void NamespaceLimitExceeded(this ILogger log, string name, string kind, string packets, string limit);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not make room in the connection tracking table: {Reason}")]
    public static partial void ConnectionTableNotRelieved(this ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "nftables failed, so pods can forge fragments and ICMP errors, and cannot be throttled: {Reason}")]
    public static partial void PodPacketsNotFiltered(this ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "nftables failed, so a firewall reload suspends network policies until their rules are restored: {Reason}")]
    public static partial void PoliciesNotGuarded(this ILogger log, string reason);
}
