using Microsoft.Extensions.Logging;

namespace MiniKube.Node.Agent.Logging;

internal static partial class AgentLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "The control plane is {Machines}")]
    public static partial void ControlPlaneChanged(this ILogger log, string machines);

    [LoggerMessage(Level = LogLevel.Information, Message = "Renewed the certificates of this machine")]
    public static partial void CertificatesRenewed(this ILogger log);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Restored the firewall rules of the pod network: {Damage}")]
    public static partial void RulesRestored(this ILogger log, string damage);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not update the {What}, and will try again: {Reason}")]
    public static partial void UpkeepFailed(this ILogger log, string what, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Removed node {Node}, which has asked to leave")]
    public static partial void NodeRemoved(this ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Stopping the API server and the store, because the cluster at {Address} has removed this machine; see `mk doctor`")]
    public static partial void MachineRemoved(this ILogger log, string address);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Stopping the processes, because this machine is a copy of {Name}, which runs at {Address}; see `mk doctor`")]
    public static partial void MachineIsCopy(this ILogger log, string name, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "Signing request {Request} of {User}: {Decision}. {Reason}")]
    public static partial void RequestDecided(this ILogger log, string request, string user, string decision, string reason);
}
