using System.Net.Sockets;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using IPAddress = System.Net.IPAddress;
using IPNetwork = System.Net.IPNetwork;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The access control that the gateway enforces: the annotations of ingress-nginx for passwords, logins and source ranges.
/// An invalid one is not among the <see cref="Keys"/>, so <see cref="IngressAccessControl"/> refuses its Ingress.</summary>
public sealed partial class NginxAccess
{
    public const string Prefix = "nginx.ingress.kubernetes.io/";

    private readonly List<string> _keys = [];
    private readonly List<string> _errors = [];

    private NginxAccess(Ingress ingress)
    {
        // ingress-nginx ignores these annotations on a canary, and applies those of the main Ingress.
        if (IngressAccessControl.IsCanary(ingress)) return;
        var asked = IngressAccessControl.Unenforced(ingress.Annotations).Where(key => key.StartsWith(Prefix, StringComparison.Ordinal))
            .ToDictionary(key => key[Prefix.Length..], key => ingress.Annotations[key].Trim());
        var underOldName = ReadRanges(asked, "whitelist-source-range");
        Allowed = ReadRanges(asked, "allowlist-source-range") ?? underOldName;
        Denied = ReadRanges(asked, "denylist-source-range") ?? [];
        if (asked.GetValueOrDefault("auth-type") == "basic") Secret = ReadSecret(asked.GetValueOrDefault("auth-secret", ""), ingress);
        if (asked.TryGetValue("auth-url", out var url)) AuthUrl = ReadUrl(url);
    }

    /// <summary>The annotations that are enforced. Empty if everyone has access.</summary>
    public IReadOnlyList<string> Keys => _keys;

    /// <summary>The name of the Secret with the passwords, in the namespace of the Ingress; null if none are asked for.</summary>
    public string? Secret { get; }

    /// <summary>The service that decides on each request, such as oauth2-proxy. Null if there is none.</summary>
    public NginxTemplate? AuthUrl { get; }

    /// <summary>Null if there is no such list.</summary>
    public IReadOnlyList<IPNetwork>? Allowed { get; }

    public IReadOnlyList<IPNetwork> Denied { get; } = [];

    internal IReadOnlyList<string> Errors => _errors;

    public static NginxAccess Of(Ingress ingress) => new(ingress);

    /// <summary>Reads addresses and CIDR ranges that are separated by commas or white space.</summary>
    /// <exception cref="FormatException">An item is neither.</exception>
    public static IReadOnlyList<IPNetwork> ParseRanges(string list) =>
        [.. list.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(ParseRange)];

    /// <summary>Refuses the short and octal forms of IPv4 that .NET accepts, such as <c>10.1</c>.</summary>
    private static IPNetwork ParseRange(string item)
    {
        var first = item.Split('/')[0];
        if (IPAddress.TryParse(first, out var address)
            && (address.AddressFamily == AddressFamily.InterNetworkV6 || address.ToString() == first))
        {
            if (first == item) return new IPNetwork(address, address.GetAddressBytes().Length * 8);
            if (IPNetwork.TryParse(item, out var range)) return range;
        }

        throw new FormatException($"\"{item}\" is not an IP address or a CIDR range");
    }

    [GeneratedRegex("^[a-z0-9][-.a-z0-9]{0,252}$")]
    private static partial Regex SecretName();

    private IReadOnlyList<IPNetwork>? ReadRanges(Dictionary<string, string> asked, string name)
    {
        if (!asked.TryGetValue(name, out var list)) return null;
        try
        {
            var ranges = ParseRanges(list);
            _keys.Add(Prefix + name);
            return ranges;
        }
        catch (FormatException e)
        {
            _errors.Add(e.Message);
            return null;
        }
    }

    private NginxTemplate? ReadUrl(string text)
    {
        var url = new NginxTemplate(text);
        var example = url.Fill(name => name switch
        {
            "scheme" or "pass_access_scheme" => "https",
            "uri" or "request_uri" => "/",
            _ => "a",
        });
        if (!NginxTemplate.IsValid(text) || !Uri.TryCreate(example, UriKind.Absolute, out var parsed)
            || parsed.Scheme is not ("http" or "https"))
        {
            _errors.Add("auth-url must be an http or https URL, and have only supported variables");
            return null;
        }

        _keys.Add(Prefix + "auth-url");
        return url;
    }

    private string? ReadSecret(string reference, Ingress ingress)
    {
        var name = reference.Split('/') is [var ns, var rest] && ns == ingress.Namespace ? rest : reference;
        if (!SecretName().IsMatch(name))
        {
            _errors.Add("auth-secret must name a Secret in the namespace of the Ingress");
            return null;
        }

        _keys.AddRange(Prefix + "auth-type", Prefix + "auth-secret");
        return name;
    }
}
