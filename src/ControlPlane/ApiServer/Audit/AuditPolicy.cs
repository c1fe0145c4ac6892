using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Configuration;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>How much of a request is recorded. Each level includes those before it.</summary>
public enum AuditLevel
{
    None,
    Metadata,
    Request,
    RequestResponse,
}

public enum AuditStage
{
    RequestReceived,
    ResponseStarted,
    ResponseComplete,
    Panic,
}

/// <summary>What the policy says about a request.</summary>
public sealed record AuditDecision(AuditLevel Level, IReadOnlyList<AuditStage> OmittedStages, bool OmitsManagedFields)
{
    public static AuditDecision None { get; } = new(AuditLevel.None, [], false);
}

/// <summary>The file of <c>--audit-policy-file</c>. The first rule that matches a request decides.</summary>
public sealed class AuditPolicy
{
    private readonly (AuditRule Rule, AuditDecision Decision)[] _rules;

    private AuditPolicy(PolicyFile file)
    {
        file.Expect("Policy", "audit.k8s.io/v1");
        Require(file.Rules.Length > 0, "rules", "Required value: the policy has no rules");
        AuditStage[] omitted = Stages(file.OmitStages, "omitStages");
        _rules = [.. file.Rules.Select((rule, i) => (rule, Compile(rule, $"rules[{i}]", omitted, file.OmitManagedFields)))];
    }

    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static AuditPolicy Load(string path) =>
        ConfigurationFile.Load("audit-policy-file", path, AuditJson.Default.PolicyFile, file => new AuditPolicy(file));

    public AuditDecision Decide(AuthorizationAttributes request)
    {
        foreach (var (rule, decision) in _rules)
            if (rule.Matches(request))
                return decision;
        return AuditDecision.None;
    }

    private static AuditDecision Compile(AuditRule rule, string field, AuditStage[] omitted, bool omitsManagedFields)
    {
        RequireOneOf(rule.Level, $"{field}.level", Enum.GetNames<AuditLevel>());
        Require(rule.NonResourceURLs.Length == 0 || rule.Resources.Length + rule.Namespaces.Length == 0, $"{field}.nonResourceURLs",
            "rules cannot apply to both regular resources and non-resource URLs");
        Require(rule.NonResourceURLs.All(u => u == "*" || (u.StartsWith('/') && !u[..^1].Contains('*'))), $"{field}.nonResourceURLs",
            "non-resource URL rules must begin with a '/' character, and a wildcard '*' must be the final character");
        Require(rule.Resources.All(r => r.ResourceNames.Length == 0 || r.Resources.Length > 0), $"{field}.resources",
            "using resourceNames requires at least one resource");
        Require(rule.Resources.All(r => r.Group == "*" || r.Group.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '.' or '-')),
            $"{field}.resources", "a group must be a lowercase RFC 1123 subdomain, without a version");
        return new AuditDecision(Enum.Parse<AuditLevel>(rule.Level), [.. omitted, .. Stages(rule.OmitStages, $"{field}.omitStages")],
            rule.OmitManagedFields ?? omitsManagedFields);
    }

    private static AuditStage[] Stages(string[] names, string field)
    {
        foreach (string name in names) RequireOneOf(name, field, Enum.GetNames<AuditStage>());
        return [.. names.Select(Enum.Parse<AuditStage>)];
    }
}

internal sealed record PolicyFile : ConfigurationDocument
{
    public JsonNode? Metadata { get; init; }

    public AuditRule[] Rules { get => field ?? []; init; }

    public string[] OmitStages { get => field ?? []; init; }

    public bool OmitManagedFields { get; init; }
}

/// <summary>An empty list matches everything.</summary>
internal sealed record AuditRule
{
    public string Level { get => field ?? ""; init; }

    public string[] Users { get => field ?? []; init; }

    public string[] UserGroups { get => field ?? []; init; }

    public string[] Verbs { get => field ?? []; init; }

    public AuditedResources[] Resources { get => field ?? []; init; }

    public string[] Namespaces { get => field ?? []; init; }

    public string[] NonResourceURLs { get => field ?? []; init; }

    public string[] OmitStages { get => field ?? []; init; }

    public bool? OmitManagedFields { get; init; }

    public bool Matches(AuthorizationAttributes a)
    {
        if (!Includes(Users, a.User.Name) || !Includes(Verbs, a.Verb) || (UserGroups.Length > 0 && !UserGroups.Any(a.User.InGroup)))
            return false;
        if (Resources.Length + Namespaces.Length > 0)
            return a.IsResourceRequest && Includes(Namespaces, a.Namespace) && (Resources.Length == 0 || Resources.Any(r => r.Matches(a)));
        return NonResourceURLs.Length == 0 || (!a.IsResourceRequest && NonResourceURLs.Any(u => RuleMatching.Path(u, a.Path)));
    }

    public static bool Includes(string[] values, string value) => values.Length == 0 || values.Contains(value);
}

internal sealed record AuditedResources
{
    public string Group { get => field ?? ""; init; }

    public string[] Resources { get => field ?? []; init; }

    public string[] ResourceNames { get => field ?? []; init; }

    public bool Matches(AuthorizationAttributes a) => (Group == "*" || Group == a.Group) && AuditRule.Includes(ResourceNames, a.Name)
        && (Resources.Length == 0 || Resources.Any(r => Matches(r, a)));

    private static bool Matches(string pattern, AuthorizationAttributes a) => pattern.Split('/') switch
    {
        ["*"] => true,
        [var resource] => resource == a.Resource && a.Subresource.Length == 0,
        [var resource, "*"] => resource == a.Resource,
        [var resource, var subresource] => (resource == "*" || resource == a.Resource) && subresource == a.Subresource,
        _ => false,
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(PolicyFile))]
internal sealed partial class AuditJson : JsonSerializerContext;
