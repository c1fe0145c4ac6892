namespace MiniKube.Node.Kubelet.Devices.Claims;

internal static partial class ClaimLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "DRA driver {Driver} is registered at {Endpoint}")]
    public static partial void DraDriverRegistered(this ILogger log, string driver, string endpoint);

    [LoggerMessage(Level = LogLevel.Information, Message = "DRA driver {Driver} is no longer registered at {Endpoint}")]
    public static partial void DraDriverRemoved(this ILogger log, string driver, string endpoint);

    [LoggerMessage(Level = LogLevel.Information, Message = "the ResourceSlices with {Selector} were not deleted: {Problem}")]
    public static partial void SlicesNotDeleted(this ILogger log, string selector, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the record of a ResourceClaim in {File} cannot be read: {Problem}")]
    public static partial void ClaimRecordUnreadable(this ILogger log, string file, string problem);
}
