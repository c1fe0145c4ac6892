using System.Net.Http.Headers;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The headers that tell an aggregated API server who the user is. It believes them because of this server's client
/// certificate.</summary>
internal static class FrontProxyIdentity
{
    private const string Prefix = "X-Remote-";

    /// <summary>The identity of this server's own requests.</summary>
    public static UserInfo Aggregator { get; } = new() { Name = "system:kube-aggregator", Groups = [UserInfo.Masters] };

    /// <exception cref="StatusException">403: a part of the identity cannot be sent in a header. It must not be left out: without a group,
    /// another server may allow more than with it.</exception>
    public static void Set(HttpRequestHeaders headers, UserInfo user)
    {
        foreach (string name in headers.Select(h => h.Key).Where(k => k.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)).ToList())
            headers.Remove(name);
        Add(headers, "User", Checked(user.Name));
        if (user.Uid.Length > 0)
            Add(headers, "Uid", Checked(user.Uid));
        if (user.Groups.Count > 0)
            Add(headers, "Group", string.Join(IdentityLines.GroupSeparator, user.Groups.Select(Checked)));
        foreach ((string key, IReadOnlyList<string> values) in user.Extra.Where(e => e.Value.Count > 0))
        {
            string name = Uri.EscapeDataString(key);
            Add(headers, $"Extra-{name}", string.Join(IdentityLines.ExtraSeparator(name), values.Select(Checked)));
        }
    }

    private static void Add(HttpRequestHeaders headers, string name, string value)
    {
        if (!headers.TryAddWithoutValidation(Prefix + name, value))
            throw Refusal();
    }

    /// <summary>Spaces at the ends would be lost on the way.</summary>
    private static string Checked(string value) => value.Any(char.IsControl) || value.Trim() != value ? throw Refusal() : value;

    private static StatusException Refusal() =>
        ApiErrors.Forbidden(default, "", "the identity of the user cannot be sent to an aggregated API server");
}
