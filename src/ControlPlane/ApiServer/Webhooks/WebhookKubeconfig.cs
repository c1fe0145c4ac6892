using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>The kubeconfig of a webhook for audit, authentication or authorization: its URL, its authority and the API server's
/// credentials. Relative paths start at the folder of the file.</summary>
internal static class WebhookKubeconfig
{
    private static readonly string[] TopFields = ["apiVersion", "kind", "preferences", "extensions", KubeConfigDocument.Current];

    /// <summary>The fields that a webhook honours in the entries of each section. Extensions and a namespace have no effect.</summary>
    private static readonly Dictionary<string, string[]> EntryFields = new(StringComparer.Ordinal)
    {
        [KubeConfigDocument.Clusters] = ["server", "certificate-authority", "certificate-authority-data", "extensions"],
        [KubeConfigDocument.Contexts] = ["cluster", "user", "namespace", "extensions"],
        [KubeConfigDocument.Users] =
            ["client-certificate", "client-certificate-data", "client-key", "client-key-data", "token", "tokenFile"],
    };

    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static ConfiguredServer Load(string flag, string path, TimeProvider time) =>
        Within($"--{flag} {path}", () => Connect(Read(path), time));

    /// <summary>Reads the credentials for admission webhooks from a kubeconfig, which must not have clusters.</summary>
    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static WebhookCredentials LoadCredentials(string path, TimeProvider time) => Within(path, () => Credentials(Read(path), time));

    private static KubeConfigDocument Read(string path)
    {
        var file = KubeConfigDocument.Load(path);
        Require(file.Root["apiVersion"]?.ToString() is null or "v1", "kind", "expected Config of v1");
        var atTop = file.Root.Select(field => field.Key).Except([.. TopFields, .. KubeConfigDocument.Sections]);
        var unsupported = atTop.Concat(file.StrayFields).Concat(
            from section in KubeConfigDocument.Sections
            from entry in file.Section(section).Index()
            from field in entry.Item.Value!.AsObject()
            where field.Value is not null && !EntryFields[section].Contains(field.Key)
            select $"{section}[{entry.Index}].{section[..^1]}.{field.Key}").FirstOrDefault();
        return unsupported is null ? file : throw new ConfigurationException($"unknown or unsupported field \"{unsupported}\"");
    }

    private static WebhookCredentials Credentials(KubeConfigDocument file, TimeProvider time)
    {
        Require(file.Section(KubeConfigDocument.Clusters).Count == 0, "clusters",
            "must be empty: a webhook configuration has the address and the authority");
        var users = file.Section(KubeConfigDocument.Users).ToDictionary(u => u.Key, u => Within($"user \"{u.Key}\"", () =>
        {
            Require(!u.Key.Contains("://", StringComparison.Ordinal), "name", "must be a host with an optional port, not a URL");
            KubeConfigUser user = file.User(u.Key)!;
            return new WebhookUser(Certificate(user, time), Token(user, time));
        }), StringComparer.Ordinal);
        string fallback = file.CurrentContext is null ? "" : Context(file).User ?? "";
        Require(fallback.Length == 0 || users.ContainsKey(fallback), "contexts", $"user \"{fallback}\" does not exist");
        return new WebhookCredentials(users, fallback.Length > 0 ? fallback : null);
    }

    private static KubeConfigContext Context(KubeConfigDocument file) => file.Context(file.CurrentContext ?? "")
        ?? throw new ConfigurationException($"current-context: context \"{file.CurrentContext}\" does not exist");

    private static ConfiguredServer Connect(KubeConfigDocument file, TimeProvider time)
    {
        KubeConfigContext context = Context(file);
        KubeConfigCluster? cluster = file.Cluster(context.Cluster ?? "");
        Require(cluster is not null, "contexts", $"cluster \"{context.Cluster}\" does not exist");
        KubeConfigUser? user = string.IsNullOrEmpty(context.User) ? new KubeConfigUser() : file.User(context.User);
        Require(user is not null, "contexts", $"user \"{context.User}\" does not exist");
        Require(Uri.TryCreate(cluster.Server, UriKind.Absolute, out Uri? url) && url.Scheme is "https" or "http"
            && url.UserInfo.Length == 0,
            "server", "must be an https or http URL without a user");
        var certificate = Certificate(user, time);
        var token = Token(user, time);
        Require(url.Scheme == "https" || (certificate is null && token is null), "server", "credentials are only sent to https URLs");
        string authorities = Pem(cluster.CertificateAuthorityData, cluster.CertificateAuthority);
        return new ConfiguredServer(url, authorities, certificate, time) { Token = token };
    }

    private static string Pem(string? data, string? path)
    {
        Require(data is null || Base64.IsValid(data), "certificate or key", "the data is not valid base64");
        string text = data is not null ? Encoding.UTF8.GetString(Convert.FromBase64String(data))
            : path is not null ? File.ReadAllText(path) : "";
        Require(text.Length > 0 || (data is null && path is null), "certificate or key", "the data is empty");
        return text;
    }

    private static Func<X509Certificate2>? Certificate(KubeConfigUser user, TimeProvider time)
    {
        if (user is { ClientCertificate: not null, ClientKey: not null, ClientCertificateData: null, ClientKeyData: null })
        {
            var files = new ReloadingCertificate(user.ClientCertificate, user.ClientKey, time);
            return () => files.Current;
        }
        var (certificate, key) = (Pem(user.ClientCertificateData, user.ClientCertificate), Pem(user.ClientKeyData, user.ClientKey));
        if (certificate.Length + key.Length == 0) return null;
        Require(certificate.Length > 0 && key.Length > 0, "client-certificate and client-key", "must be set together");
        var pair = X509Certificate2.CreateFromPem(certificate, key);
        return () => pair;
    }

    private static Func<string>? Token(KubeConfigUser user, TimeProvider time)
    {
        if (user.TokenFile is null) return Printable(user.Token ?? "") is { Length: > 0 } token ? () => token : null;
        var file = new TokenFile(user.TokenFile, time);
        return () => file.Current;
    }

    private static string Printable(string token)
    {
        Require(!token.AsSpan().Trim().ContainsAnyExceptInRange('!', '~'), "token",
            "must consist of printable ASCII characters, without spaces");
        return token.Trim();
    }

    private sealed class TokenFile(string path, TimeProvider time) : ReloadingFile<string>([path], time, null)
    {
        protected override string Read(string[] paths) => Printable(File.ReadAllText(paths[0]));
    }
}
