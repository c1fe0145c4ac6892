using System.Security.Cryptography.X509Certificates;

namespace MiniKube.ControlPlane.ApiServer.Webhooks;

/// <summary>What the API server presents to a webhook. The functions return the current contents of files.</summary>
public sealed record WebhookUser(Func<X509Certificate2>? Certificate = null, Func<string>? Token = null)
{
    /// <summary>Added to the error of a failed call, because a webhook that refuses credentials may only close the connection.</summary>
    public string Hint { get; init; } = "";
}

/// <summary>The users of a kubeconfig. The name of a user selects the admission webhooks that get its credentials.</summary>
/// <param name="fallback">The name of the user of the current context.</param>
public sealed class WebhookCredentials(IReadOnlyDictionary<string, WebhookUser> users, string? fallback)
{
    private const int HttpsPort = 443;

    public static WebhookCredentials None { get; } = new(new Dictionary<string, WebhookUser>(), null);

    /// <summary>The user with the most specific name: <c>hook.ns.svc:443</c>, <c>*.ns.svc:443</c>, <c>*.svc:443</c>, then the same without
    /// the port if it is 443, then <c>*</c>.</summary>
    public WebhookUser For(Uri url)
    {
        string[] names = [.. Patterns($"{url.Host}:{url.Port}"), .. url.Port == HttpsPort ? Patterns(url.Host) : [], "*"];
        string? name = Array.Find(names, users.ContainsKey) ?? fallback;
        return name is not null ? users[name] with { Hint = $" (with the credentials of the user \"{name}\")" }
            : new WebhookUser { Hint = users.Count > 0 ? $" (without credentials: no user matches \"{names[0]}\")" : "" };
    }

    private static IEnumerable<string> Patterns(string host) =>
        host.Index().Where(c => c.Item == '.').Select(dot => $"*{host[dot.Index..]}").Prepend(host);
}
