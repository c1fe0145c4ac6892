using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Cli.Mk.Resources.Kubeconfigs;

/// <summary>What the options of a command choose from the kubeconfig files, and what they override.</summary>
public sealed record ConnectionChoice
{
    public string? Context { get; init; }

    public string? ClusterName { get; init; }

    public string? UserName { get; init; }

    /// <summary>Whether the command reads standard input, which a credential plugin then cannot have.</summary>
    public bool IsInputTaken { get; init; }

    /// <summary>Its members that are set replace those of the chosen cluster.</summary>
    public KubeConfigCluster Cluster { get; init; } = new();

    /// <summary>Its members that are set replace those of the chosen user.</summary>
    public KubeConfigUser User { get; init; } = new();

    /// <exception cref="KubeConfigException">The configuration is incomplete or contradicts itself; in kubectl's words.</exception>
    /// <exception cref="CommandLineException">The context does not exist.</exception>
    public ClientConfig Resolve(KubeconfigSet files, TimeProvider time)
    {
        var context = (Context ?? files.CurrentContext) is { } name
            ? files.FileOf(KubeConfigDocument.Contexts, name)?.Context(name)
                ?? throw new CommandLineException($"Error in configuration: context was not found for specified context: {name}")
            : new KubeConfigContext();
        var (clusterName, userName) = (ClusterName ?? context.Cluster ?? "", UserName ?? context.User ?? "");
        var clusterFile = files.FileOf(KubeConfigDocument.Clusters, clusterName);
        var userFile = files.FileOf(KubeConfigDocument.Users, userName);
        if (userFile is null && UserName is not null) throw new KubeConfigException($"auth info \"{userName}\" does not exist");
        if (clusterFile is null && (ClusterName is not null || Cluster.Server is null))
        {
            throw new KubeConfigException(ClusterName is not null ? $"no server found for cluster \"{clusterName}\""
                : clusterName.Length > 0 ? $"cluster \"{clusterName}\" does not exist"
                : files.IsMissing ? KubeconfigSet.NoneFound
                : $"{files.Default.File}: no current-context is set");
        }

        var (cluster, user) = (Override(clusterFile?.Cluster(clusterName) ?? new()), Override(userFile?.User(userName) ?? new()));
        if ((Problem(cluster, clusterName) ?? Problem(user, userName, cluster)) is { } problem) throw new KubeConfigException(problem);
        var config = KubeConfigFile.Resolve(cluster, user);

        // As in kubectl, no plugin runs for a server without TLS.
        if (config.Server.Scheme != Uri.UriSchemeHttps)
            user = user with { AuthProvider = null, Exec = null };

        var hasOwn = config is not { Token: null, TokenFile: null, Username: null, ClientCertificate: null };
        return config with
        {
            Namespace = string.IsNullOrEmpty(context.Namespace) ? "default" : context.Namespace,
            DefaultProxy = EnvironmentProxy.OfProcess,
            Credentials = user.AuthProvider is { } provider && config.Token is null
                ? new OidcProvider(userFile!.File, userName, time).Credentials(provider)
                : user.Exec is { } exec && !hasOwn ? new ExecPlugin(exec, cluster) { IsInputTaken = IsInputTaken }.Credentials(time) : null,
        };
    }

    /// <summary>The same options on top of the service account of the pod that the command runs in.</summary>
    /// <exception cref="KubeConfigException">It does not run in a pod.</exception>
    public ClientConfig ResolveInCluster()
    {
        var pod = InClusterConfig.Load();
        var cluster = new KubeConfigCluster { Server = pod.Server.ToString(), CertificateAuthority = pod.CertificateAuthority!.Path };
        var user = new KubeConfigUser { TokenFile = pod.TokenFile };
        return KubeConfigFile.Resolve(Override(cluster), Override(user)) with { Namespace = pod.Namespace };
    }

    private KubeConfigCluster Override(KubeConfigCluster cluster)
    {
        if (Cluster.Server is not null) cluster = cluster with { Server = Cluster.Server, TlsServerName = null };
        if (Cluster.TlsServerName is not null) cluster = cluster with { TlsServerName = Cluster.TlsServerName };
        if (Cluster.ProxyUrl is not null) cluster = cluster with { ProxyUrl = Cluster.ProxyUrl };
        return Cluster is { InsecureSkipTlsVerify: not true, CertificateAuthority: null } ? cluster : cluster with
        {
            InsecureSkipTlsVerify = Cluster.InsecureSkipTlsVerify,
            CertificateAuthority = Cluster.CertificateAuthority,
            CertificateAuthorityData = null,
        };
    }

    /// <summary>Unlike in kubectl, a token replaces the client certificate of the file. The server would prefer the certificate.</summary>
    private KubeConfigUser Override(KubeConfigUser user)
    {
        if (User.Token is not null)
            user = user with { Token = User.Token, TokenFile = null, ClientCertificate = null, ClientCertificateData = null };
        if (User.ClientCertificate is not null)
            user = user with { ClientCertificate = User.ClientCertificate, ClientCertificateData = null };
        if (User.ClientKey is not null) user = user with { ClientKey = User.ClientKey, ClientKeyData = null };
        return user with
        {
            Username = User.Username ?? user.Username,
            Password = User.Password ?? user.Password,
            AsUser = User.AsUser ?? user.AsUser,
            AsUid = User.AsUid ?? user.AsUid,
            AsGroups = User.AsGroups is { Count: > 0 } ? User.AsGroups : user.AsGroups,
        };
    }

    private static string? Problem(KubeConfigCluster cluster, string name) =>
        !IsSet(cluster.Server) ? $"no server found for cluster \"{name}\""
        : IsSet(cluster.ProxyUrl)
            && !(Uri.TryCreate(cluster.ProxyUrl, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" or "socks5")
            ? $"invalid 'proxy-url' for cluster \"{name}\": must be a valid URL with the scheme http, https, or socks5"
        : null;

    private static string? Problem(KubeConfigUser user, string name, KubeConfigCluster cluster) =>
        IsSet(user.Token) && (IsSet(user.Username) || IsSet(user.Password))
            ? $"more than one authentication method found for {name}; found [token basicAuth], only one is allowed"
        : !IsSet(user.AsUser) && (IsSet(user.AsUid) || user.AsGroups?.Count > 0 || user.AsUserExtra?.Count > 0)
            ? $"requesting uid, groups or user-extra for {name} without impersonating a user"
        : user.Exec is null ? null
        : user.AuthProvider is not null ? $"authProvider cannot be provided in combination with an exec plugin for {name}"
        : new ExecPlugin(user.Exec, cluster).Problem(name);

    private static bool IsSet(string? text) => !string.IsNullOrEmpty(text);
}
