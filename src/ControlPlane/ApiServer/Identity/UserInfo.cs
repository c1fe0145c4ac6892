using System.Text.Json.Nodes;

namespace MiniKube.ControlPlane.ApiServer.Identity;

/// <summary>The identity of a user, as determined by an authenticator and used by authorization, admission and audit.</summary>
public sealed record UserInfo
{
    public const string AnonymousName = "system:anonymous";
    public const string Unauthenticated = "system:unauthenticated";
    public const string Authenticated = "system:authenticated";
    public const string Masters = "system:masters";

    /// <summary>The key in <see cref="Extra"/> of what tells one credential of a user from another.</summary>
    public const string CredentialId = "authentication.kubernetes.io/credential-id";

    /// <summary>The key in <see cref="Extra"/> of the node that a token was issued for.</summary>
    public const string NodeOfToken = "authentication.kubernetes.io/node-name";

    public required string Name { get; init; }

    public string Uid { get; init; } = "";

    public IReadOnlyList<string> Groups { get; init; } = [];

    public IReadOnlyDictionary<string, IReadOnlyList<string>> Extra { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);

    public static UserInfo Anonymous { get; } = new() { Name = AnonymousName, Groups = [Unauthenticated] };

    /// <summary>The API server itself.</summary>
    public static UserInfo ApiServer { get; } = new() { Name = "system:apiserver", Groups = [Masters, Authenticated] };

    public bool InGroup(string group)
    {
        for (int i = Groups.Count - 1; i >= 0; i--)
            if (Groups[i] == group)
                return true;
        return false;
    }

    /// <summary>With all members, even empty ones, so that expressions can use them.</summary>
    /// <param name="nameMember">The member for the name.</param>
    public JsonObject ToDocument(string nameMember) => new()
    {
        [nameMember] = Name,
        ["uid"] = Uid,
        ["groups"] = List(Groups),
        ["extra"] = new JsonObject(Extra.Select(e => KeyValuePair.Create(e.Key, (JsonNode?)List(e.Value ?? [])))),
    };

    private static JsonArray List(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);
}
