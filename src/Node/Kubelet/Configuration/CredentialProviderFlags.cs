using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Images.Credentials;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The programs that give the kubelet credentials for registries.</summary>
public sealed record CredentialProviderFlags
{
    [Flag("image-credential-provider-config",
        "Path to a credential provider plugin config file (JSON/YAML/YML), or to a directory of such files.")]
    public string Config { get; init; } = "";

    [Flag("image-credential-provider-bin-dir", "The path to the directory where credential provider plugin binaries are located.")]
    public string BinDir { get; init; } = "";

    /// <exception cref="FlagException">The configuration is invalid, or a program is missing.</exception>
    internal IReadOnlyList<ProviderConfig> Load()
    {
        if (Config.Length == 0 && BinDir.Length == 0) return [];
        if (Config.Length == 0 || BinDir.Length == 0)
            throw new FlagException("--image-credential-provider-config and --image-credential-provider-bin-dir must be given together");
        try
        {
            return ProviderConfigFiles.Load(Config, BinDir);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new FlagException($"Failed to register CRI auth plugins: {e.Message}");
        }
    }
}
