using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Rules for <see cref="ResourceStrategy.CheckName"/>: object names, or prefixes of names (<c>prefix</c>) to which a
/// suffix will be added. Each returns the error message of Kubernetes, or null.</summary>
public static class Names
{
    public static string? DnsSubdomain(string name, bool prefix) => Check(name, prefix, NameRules.Dns1123Subdomain);

    public static string? DnsLabel(string name, bool prefix) => Check(name, prefix, NameRules.Dns1123Label);

    public static string? Dns1035Label(string name, bool prefix) => Check(name, prefix, NameRules.Dns1035Label);

    public static string? PathSegment(string name, bool prefix) => Check(name, prefix, NameRules.PathSegment);

    public static string? CsiDriver(string name) => NameRules.Dns1123Subdomain(name.ToLowerInvariant());

    private static string? Check(string name, bool prefix, Func<string, string?> rule) =>
        prefix ? NameRules.AsPrefix(name, rule) : rule(name);
}
