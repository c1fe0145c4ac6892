using System.Text;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Reads kubeconfig files. Relative paths in them are taken from the file's folder.</summary>
public static class KubeConfigFile
{
    /// <param name="context">Null means the file's current context.</param>
    /// <exception cref="KubeConfigException">The file is absent, unreadable or incomplete.</exception>
    public static ClientConfig Load(string path, string? context = null)
    {
        var file = KubeConfigDocument.Load(path);
        var name = context ?? file.CurrentContext;
        if (string.IsNullOrEmpty(name)) throw new KubeConfigException($"{path}: no current-context is set");
        var chosen = file.Context(name) ?? throw new KubeConfigException($"{path}: context \"{name}\" does not exist");
        var cluster = file.Cluster(chosen.Cluster ?? "")
            ?? throw new KubeConfigException($"{path}: cluster \"{chosen.Cluster}\" does not exist");
        var user = file.User(chosen.User ?? "") ?? (string.IsNullOrEmpty(chosen.User)
            ? new KubeConfigUser()
            : throw new KubeConfigException($"{path}: auth info \"{chosen.User}\" does not exist"));
        if (user.Exec is not null || user.AuthProvider is not null)
            throw new KubeConfigException($"{path}: credential plugins (exec, auth-provider) are not supported");
        try
        {
            return Resolve(cluster, user) with
            {
                Namespace = NonEmpty(chosen.Namespace) ?? "default",
                Source = new KubeConfigSource(path, name, file.Written),
            };
        }
        catch (KubeConfigException e)
        {
            throw new KubeConfigException($"{path}: {e.Message}", e);
        }
    }

    /// <summary>The configuration for a cluster and a user. As in client-go, a server without TLS gets no token and no password.
    /// Credential plugins are left to the caller, who may start programs.</summary>
    /// <exception cref="KubeConfigException">The address or an embedded certificate is malformed, or the cluster has an authority and
    /// also turns verification off.</exception>
    public static ClientConfig Resolve(KubeConfigCluster cluster, KubeConfigUser user)
    {
        var config = AsWritten(cluster, user);
        if (config.Server.Scheme != Uri.UriSchemeHttps)
            return config with { Token = null, TokenFile = null, Username = null, Password = null };

        if (config.InsecureSkipTlsVerify && config.CertificateAuthority is not null)
            throw new KubeConfigException("specifying a root certificates file with the insecure flag is not allowed");

        return config;
    }

    private static ClientConfig AsWritten(KubeConfigCluster cluster, KubeConfigUser user) => new()
    {
        Server = Address(cluster),
        CertificateAuthority = Pem(cluster.CertificateAuthority, cluster.CertificateAuthorityData, "certificate-authority-data"),
        TlsServerName = NonEmpty(cluster.TlsServerName),
        DisableCompression = cluster.DisableCompression == true,
        InsecureSkipTlsVerify = cluster.InsecureSkipTlsVerify == true,
        ProxyUrl = NonEmpty(cluster.ProxyUrl),
        ClientCertificate = Pem(user.ClientCertificate, user.ClientCertificateData, "client-certificate-data"),
        ClientKey = Pem(user.ClientKey, user.ClientKeyData, "client-key-data"),
        Token = NonEmpty(user.Token),
        TokenFile = NonEmpty(user.TokenFile),
        Username = NonEmpty(user.Username),
        Password = user.Password,
        ImpersonateUser = user.AsUser,
        ImpersonateGroups = user.AsGroups ?? [],
        ImpersonateUid = NonEmpty(user.AsUid),
        ImpersonateExtra = user.AsUserExtra,
    };

    /// <summary>As in client-go, an address without a scheme means HTTP, even if the cluster has an authority.</summary>
    private static Uri Address(KubeConfigCluster cluster)
    {
        var server = cluster.Server ?? "";
        if (!server.Contains("://", StringComparison.Ordinal)) server = $"http://{server}";
        return Uri.TryCreate(server, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"
            ? uri
            : throw new KubeConfigException($"\"{cluster.Server}\" is not a valid server address");
    }

    private static PemSource? Pem(string? file, string? data, string key) =>
        !string.IsNullOrEmpty(data) ? new PemSource(null, Decode(data, key))
            : string.IsNullOrEmpty(file) ? null : new PemSource(file, null);

    private static string? NonEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static string Decode(string base64, string key)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(base64));
        }
        catch (FormatException e)
        {
            throw new KubeConfigException($"{key} is not valid base64", e);
        }
    }
}
