using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    private const int TokenSeconds = 30 * 24 * 3600;

    /// <summary>Makes a kubeconfig with a client certificate for a user. Apply roles and bindings to give the user permissions.</summary>
    /// <param name="name">The name of the user.</param>
    /// <param name="groups">The groups of the user. Members of <c>system:masters</c> may do everything.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<TestUser> CreateUserAsync(string name, IEnumerable<string>? groups = null,
        CancellationToken cancellationToken = default)
    {
        List<string> own = [.. groups ?? []];
        var kubeconfig = await KubeconfigAsync(name, own, cancellationToken).ConfigureAwait(false);
        return new TestUser(name, Save(kubeconfig), (other, token) => other.CreateUserAsync(name, own, token));
    }

    /// <summary>Makes a kubeconfig with a token of a service account, and creates the account if it does not exist.</summary>
    /// <param name="name">The name of the service account.</param>
    /// <param name="namespaceName">Its namespace, which must exist; <c>default</c> if null. The kubeconfig selects it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<TestUser> CreateServiceAccountAsync(string name, string? namespaceName = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var account = await Selection.OfObjectAsync(Api, $"serviceaccounts/{name}", namespaceName, cancellationToken).ConfigureAwait(false);
        await EnsureAccountAsync(account, cancellationToken).ConfigureAwait(false);
        _steps.Enqueue((copy, token) => copy.EnsureAccountAsync(account, token));
        var request = new JsonObject { ["spec"] = new JsonObject { ["expirationSeconds"] = TokenSeconds } };
        var issued = await Api.SendAsync(HttpMethod.Post, $"{account.ObjectPath}/token", request, cancellationToken).ConfigureAwait(false);
        var kubeconfig = await KubeconfigAsync(name, [], cancellationToken).ConfigureAwait(false);
        kubeconfig["users"]![0]!["user"] = new JsonObject { ["token"] = issued.Text("status", "token") };
        kubeconfig["contexts"]![0]!["context"]!["namespace"] = account.Namespace;
        return new TestUser($"system:serviceaccount:{account.Namespace}:{name}", Save(kubeconfig),
            (other, token) => other.CreateServiceAccountAsync(name, namespaceName, token));
    }

    private static void WritePrivate(string path, string text)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var file = new StreamWriter(path, options);
        file.Write(text);
    }

    private Task<JsonNode> KubeconfigAsync(string name, List<string> groups, CancellationToken cancellationToken) =>
        Api.SendAsync(HttpMethod.Post, "/testing/kubeconfigs", Json.From(new KubeconfigRequest(name, groups)), cancellationToken);

    private async Task EnsureAccountAsync(Selection account, CancellationToken cancellationToken)
    {
        try
        {
            var body = new JsonObject { ["metadata"] = new JsonObject { ["name"] = account.Name } };
            await WriteAsync(HttpMethod.Post, account.CollectionPath, body, "application/json", cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.Conflict)
        {
            // It exists.
        }
    }

    private string Save(JsonNode kubeconfig)
    {
        var path = NewPath("user.kubeconfig");
        WritePrivate(path, Json.Write(kubeconfig));
        return path;
    }
}
