namespace MiniKube.Node.Kubelet.Images.Credentials;

internal static partial class CredentialLog
{
    [LoggerMessage(Level = LogLevel.Warning, Message = "ignoring the registry credentials in {File}: {Problem}")]
    public static partial void CredentialFileIgnored(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "not using the logins for the mirrors of {Registry}: {Problem}")]
    public static partial void MirrorsUnknown(this ILogger log, string registry, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "Failed to provide credentials for image {Image} with provider {Provider}: {Problem}")]
    public static partial void ProviderFailed(this ILogger log, string image, string provider, string problem);
}
