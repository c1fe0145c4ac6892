using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Credentials;

/// <summary><c>POST /testing/kubeconfigs</c> returns a kubeconfig with a new client certificate for a user.</summary>
internal static class KubeconfigRoute
{
    public static void AddTo(TestingApi api, ClusterPaths paths, KubeClient admin) => api.Map("POST", "kubeconfigs", async (exchange, _) =>
    {
        var (user, groups) = await api.Json.ReadAsync<KubeconfigRequest>(exchange.Http);
        if (string.IsNullOrWhiteSpace(user)) throw ApiErrors.BadRequest("the name of the user must not be empty");
        if (groups?.Any(string.IsNullOrWhiteSpace) == true) throw ApiErrors.BadRequest("the name of a group must not be empty");
        using var authority = CertificateAuthority.Load(paths.PkiFile("ca.crt"), paths.PkiFile("ca.key"));
        var issued = authority.Issue(new CertificateSpec { CommonName = user, Organizations = groups ?? [] });
        return Kubeconfig(admin.Server, await File.ReadAllTextAsync(paths.PkiFile("ca.crt"), exchange.Http.RequestAborted), user, issued);
    });

    /// <summary>As JSON, which clients read like YAML, and in which any name is safe.</summary>
    public static JsonObject Kubeconfig(Uri server, string authorityPem, string user, IssuedCertificate client) =>
        Kubeconfig(server, authorityPem, user,
            new() { ["client-certificate-data"] = Base64(client.CertificatePem), ["client-key-data"] = Base64(client.PrivateKeyPem) },
            ns: null);

    public static JsonObject Kubeconfig(Uri server, string authorityPem, string user, JsonObject credentials, string? ns) => new()
    {
        ["apiVersion"] = "v1",
        ["kind"] = "Config",
        ["clusters"] = Named("mk", "cluster",
            new() { ["server"] = server.GetLeftPart(UriPartial.Authority), ["certificate-authority-data"] = Base64(authorityPem) }),
        ["users"] = Named(user, "user", credentials),
        ["contexts"] = Named("mk", "context",
            ns is null ? new() { ["cluster"] = "mk", ["user"] = user } : new() { ["cluster"] = "mk", ["user"] = user, ["namespace"] = ns }),
        ["current-context"] = "mk",
    };

    private static JsonArray Named(string name, string member, JsonObject value) =>
        new(new JsonObject { ["name"] = name, [member] = value });

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
