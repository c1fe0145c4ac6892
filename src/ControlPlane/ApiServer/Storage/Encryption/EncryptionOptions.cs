using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>The flags of encryption at rest.</summary>
public sealed record EncryptionOptions
{
    public const string FileFlag = "encryption-provider-config";

    [Flag(FileFlag, "The file containing configuration for encryption providers to be used for storing secrets in etcd.")]
    public string ConfigFile { get; init; } = "";

    [Flag("encryption-provider-config-automatic-reload",
        "Determines if the file set by --encryption-provider-config should be automatically reloaded if the disk contents change.")]
    public bool AutomaticReload { get; init; }
}
