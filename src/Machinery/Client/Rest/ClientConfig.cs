using System.Net;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>The address of the server and the credentials of the client, from a kubeconfig file or a pod's service account.</summary>
public sealed record ClientConfig
{
    public required Uri Server { get; init; }

    public string Namespace { get; init; } = "default";

    /// <summary>The authorities that the server's certificate is verified with. Null uses those of the machine.</summary>
    public PemSource? CertificateAuthority { get; init; }

    public PemSource? ClientCertificate { get; init; }

    public PemSource? ClientKey { get; init; }

    /// <summary>The kubeconfig file that <see cref="ClientCertificate"/> is part of. It may be replaced by one with a renewed
    /// certificate.</summary>
    internal KubeConfigSource? Source { get; init; }

    /// <summary>The name that the server's certificate must have, if it is not the host of <see cref="Server"/>.</summary>
    public string? TlsServerName { get; init; }

    /// <summary>Changes how connections are made, for a server that is not an API server.</summary>
    public Func<SocketsHttpHandler, SocketsHttpHandler>? AdaptConnections { get; init; }

    /// <summary>Keeps a client of <see cref="KubeClientOptions.LikeKubectl"/> from asking for gzip. Other clients never do.</summary>
    public bool DisableCompression { get; init; }

    public bool InsecureSkipTlsVerify { get; init; }

    public string? Token { get; init; }

    /// <summary>A file with the token. It is read again regularly, and takes precedence over <see cref="Token"/>.</summary>
    public string? TokenFile { get; init; }

    public string? Username { get; init; }

    public string? Password { get; init; }

    public string? ProxyUrl { get; init; }

    /// <summary>The proxy if there is no <see cref="ProxyUrl"/>, such as that of the environment. Null connects directly.</summary>
    public IWebProxy? DefaultProxy { get; init; }

    /// <summary>The user to impersonate.</summary>
    public string? ImpersonateUser { get; init; }

    public IReadOnlyList<string> ImpersonateGroups { get; init; } = [];

    public string? ImpersonateUid { get; init; }

    public IReadOnlyDictionary<string, IReadOnlyList<string>>? ImpersonateExtra { get; init; }

    /// <summary>Supplies the token or the client certificate. It is not used together with other credentials.</summary>
    public CredentialSource? Credentials { get; init; }
}

/// <summary>Where a configuration comes from.</summary>
/// <param name="Context">The name of the context. The file's current context may be another one by now, for another cluster.</param>
/// <param name="Written">When the file was written, as it was read.</param>
internal sealed record KubeConfigSource(string Path, string Context, DateTime Written);

/// <summary>PEM text, or a file with it.</summary>
/// <param name="Path">Null if there is a text.</param>
public sealed record PemSource(string? Path, string? Text)
{
    /// <exception cref="KubeConfigException">The file cannot be read.</exception>
    public string Read()
    {
        if (Text is not null) return Text;
        try
        {
            return File.ReadAllText(Path!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new KubeConfigException($"unable to read {Path}: {e.Message}", e);
        }
    }
}
