using Microsoft.Extensions.Logging;

namespace MiniKube.Addons.Storage;

internal static partial class StorageLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Provisioning volumes of {Provisioner} on node {Node} in {Folder}")]
    public static partial void Starting(this ILogger log, string provisioner, string node, string folder);

    /// <summary>The pod has no readiness probe, so <c>mk up</c> looks for this text.</summary>
    [LoggerMessage(Level = LogLevel.Information, Message = "Caches are synced")]
    public static partial void Synced(this ILogger log);

    [LoggerMessage(Level = LogLevel.Information, Message = "Created volume {Volume} for claim {Claim}")]
    public static partial void Created(this ILogger log, string volume, string claim);

    [LoggerMessage(Level = LogLevel.Information, Message = "Deleted volume {Volume} and its data")]
    public static partial void Deleted(this ILogger log, string volume);
}
