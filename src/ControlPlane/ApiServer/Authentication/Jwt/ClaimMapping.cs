using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Authentication.Jwt;

/// <summary>Turns the claims of a verified token into a user. A rule that cannot be evaluated refuses the token.</summary>
internal sealed partial class ClaimMapping
{
    private static readonly CelEnvironment OfClaims =
        CelEnvironment.Kubernetes.With(new CelVariable("claims", CelType.Map(CelType.String, CelType.Dyn)));

    private static readonly CelEnvironment OfUser = CelEnvironment.Kubernetes.With(new CelVariable("user", ConfiguredExpression.Object(
        "kubernetes.UserInfo", ("username", CelType.String), ("uid", CelType.String), ("groups", CelType.List(CelType.String)),
        ("extra", CelType.Map(CelType.String, CelType.List(CelType.String))))));

    private readonly Action<JsonObject, CancellationToken>[] _claimRules;
    private readonly Action<JsonObject, CancellationToken>[] _userRules;
    private readonly Source _name;
    private readonly Source? _groups;
    private readonly Source? _uid;
    private readonly (string Key, Source Values)[] _extra;

    /// <exception cref="ConfigurationException">The settings have a mistake.</exception>
    public ClaimMapping(JwtConfiguration settings, string field)
    {
        _claimRules = [.. settings.ClaimValidationRules.Select((r, i) => Rule(r, $"{field}.claimValidationRules[{i}]"))];
        _userRules =
            [.. settings.UserValidationRules.Select((r, i) => Rule(OfUser, r.Expression, r.Message, $"{field}.userValidationRules[{i}]"))];
        ClaimMappings map = settings.ClaimMappings;
        field += ".claimMappings";
        _name = Compile(map.Username ?? new(), $"{field}.username", CelKind.String);
        if (map.Groups is { } groups && groups != new PrefixedMapping())
            _groups = Compile(groups, $"{field}.groups", CelKind.String, CelKind.List, CelKind.Null);
        if (map.Uid is { } uid && uid != new UidMapping())
            _uid =
                Compile(new PrefixedMapping(uid.Claim, uid.Claim.Length > 0 ? "" : null, uid.Expression), $"{field}.uid", CelKind.String);
        _extra = [.. (map.Extra ?? []).Select((e, i) => Extra(e, $"{field}.extra[{i}]"))];
        RequireUnique(_extra.Select(e => e.Key), $"{field}.extra");
        string[] checks = [map.Username!.Expression, .. settings.ClaimValidationRules.Select(r => r.Expression),
            .. (map.Extra ?? []).Select(e => e.ValueExpression)];
        Require(!UsesEmail().IsMatch(map.Username.Expression) || checks.Any(e => e.Contains("email_verified", StringComparison.Ordinal)),
            $"{field}.username.expression", "claims.email_verified must be used in claimMappings.username.expression or "
            + "claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used");
    }

    /// <returns>Null unless the node is a string.</returns>
    public static string? Text(JsonNode? node) => node is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    /// <exception cref="TokenRefusedException">The claims or the user break a rule.</exception>
    public UserInfo UserOf(JsonObject claims, CancellationToken cancellationToken)
    {
        foreach (Action<JsonObject, CancellationToken> rule in _claimRules) rule(claims, cancellationToken);
        if (_name.Claim == "email" && claims.ContainsKey("email_verified") && !CelDocument.Of(claims["email_verified"]).IsTrue)
            throw new TokenRefusedException("email not verified");
        if (_groups?.Claim is { Length: > 0 } name && !claims.ContainsKey(name)
            && (claims["_claim_names"] as JsonObject)?[name] is not null)
            throw new TokenRefusedException("distributed claims are not supported");
        var extra = _extra.Select(e => (e.Key, Values: e.Values.Many(claims, cancellationToken))).Where(e => e.Values.Length > 0)
            .ToDictionary(e => e.Key, IReadOnlyList<string> (e) => e.Values, StringComparer.Ordinal);
        if (Text(claims["jti"]) is { Length: > 0 } id) extra[UserInfo.CredentialId] = [$"JTI={id}"];
        var user = new UserInfo
        {
            Name = _name.One(claims, cancellationToken),
            Uid = _uid?.One(claims, cancellationToken) ?? "",
            Groups = _groups?.Many(claims, cancellationToken) ?? [],
            Extra = extra,
        };
        if (user.Name.Length == _name.Prefix.Length) throw new TokenRefusedException("empty username is not allowed");
        foreach (Action<JsonObject, CancellationToken> rule in _userRules) rule(user.ToDocument("username"), cancellationToken);
        return user;
    }

    private static Action<JsonObject, CancellationToken> Rule(ClaimRule rule, string field)
    {
        Require(rule is { Claim: "", RequiredValue: "" } or { Claim.Length: > 0, Expression: "", Message: "" }, field,
            "either claim and requiredValue, or expression and message can be set");
        if (rule.Claim.Length == 0) return Rule(OfClaims, rule.Expression, rule.Message, field);
        return (claims, _) =>
        {
            if (Text(claims[rule.Claim]) != rule.RequiredValue)
                throw new TokenRefusedException($"required claim {rule.Claim} does not match");
        };
    }

    private static Action<JsonObject, CancellationToken> Rule(CelEnvironment environment, string expression, string message, string field)
    {
        CelProgram program = environment.Compile(expression, $"{field}.expression", CelKind.Bool);
        return (input, cancellationToken) =>
        {
            if (program.Evaluate([CelDocument.Of(input)], cancellationToken: cancellationToken).Value is { IsTrue: false } result)
                throw new TokenRefusedException($"validation expression '{expression}' failed: {result.Error ?? message}");
        };
    }

    private static (string, Source) Extra(ExtraMapping mapping, string field)
    {
        Require(ExtraKey().IsMatch(mapping.Key), $"{field}.key", "must be a lowercase domain-prefixed path (such as \"acme.io/foo\")");
        string domain = "." + mapping.Key.Split('/')[0];
        Require(!domain.EndsWith(".k8s.io", StringComparison.Ordinal) && !domain.EndsWith(".kubernetes.io", StringComparison.Ordinal),
            $"{field}.key", "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use");
        CelProgram program =
            OfClaims.Compile(mapping.ValueExpression, $"{field}.valueExpression", CelKind.String, CelKind.List, CelKind.Null);
        return (mapping.Key, new Source(field, "", "", program));
    }

    private static Source Compile(PrefixedMapping mapping, string field, params CelKind[] results)
    {
        Require(mapping.Claim.Length > 0 != mapping.Expression.Length > 0, field, "exactly one of claim and expression is required");
        Require(mapping.Claim.Length > 0 == mapping.Prefix is not null, $"{field}.prefix",
            "is required with claim, where it can be an empty string, and not allowed with expression");
        return new Source(field, mapping.Claim, mapping.Prefix ?? "",
            mapping.Claim.Length > 0 ? null : OfClaims.Compile(mapping.Expression, $"{field}.expression", results));
    }

    [GeneratedRegex("""claims\s*(\.\s*\??\s*email\b|\[\s*\??\s*["']email["'])""")]
    private static partial Regex UsesEmail();

    [GeneratedRegex(@"^[a-z0-9]([a-z0-9.-]*[a-z0-9])?/[a-z0-9/._~%!$&'()*+,;=:-]+\z")]
    private static partial Regex ExtraKey();

    /// <summary>A claim with a prefix, or an expression.</summary>
    private sealed record Source(string Field, string Claim, string Prefix, CelProgram? Program)
    {
        public string One(JsonObject claims, CancellationToken cancellationToken) => Prefix + AsText(Read(claims, cancellationToken));

        /// <summary>Without empty strings.</summary>
        public string[] Many(JsonObject claims, CancellationToken cancellationToken)
        {
            CelValue value = Read(claims, cancellationToken);
            CelValue[] values = value.Kind switch { CelKind.Null => [], CelKind.List => value.AsList.ToArray(), _ => [value] };
            return [.. values.Select(AsText).Where(text => text.Length > 0).Select(text => Prefix + text)];
        }

        private CelValue Read(JsonObject claims, CancellationToken cancellationToken) =>
            Program?.Evaluate([CelDocument.Of(claims)], cancellationToken: cancellationToken).Value ?? CelDocument.Of(claims[Claim]);

        private string AsText(CelValue value) => value.Kind == CelKind.String
            ? value.AsString
            : throw new TokenRefusedException($"{Field}: {value.Error ?? "the value is missing or is not a string"}");
    }
}
