using System.Buffers;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Which values a comparison leaves out.</summary>
internal enum Masking
{
    /// <summary>All that differs between two clusters. The values of Secrets become digests.</summary>
    BetweenRuns,

    /// <summary>Only what may rightly change within one cluster. The values of Secrets are readable.</summary>
    WithinRun,
}

/// <summary>Replaces the parts of a text that differ between any two clusters: generated names, UIDs, times, addresses, the names of
/// nodes and devices, certificates and tokens.</summary>
internal sealed partial class TextMasks
{
    private const int SuffixLength = 5;

    /// <summary>A shorter text would occur in other words by chance.</summary>
    private const int MinLength = 4;

    private static readonly string[] HashLabels = ["pod-template-hash", "controller-revision-hash"];

    private readonly Dictionary<string, string> _replacements = new(StringComparer.Ordinal);
    private readonly HashSet<string> _hostAddresses = new(StringComparer.Ordinal);
    private readonly SearchValues<string> _search;
    private readonly int[] _lengths;

    /// <param name="writes">Has the generated names of objects that are gone, which others may still mention.</param>
    /// <param name="randomNames">The name of each rule is a prefix, after which names are random.</param>
    public TextMasks(IReadOnlyList<SourceObject> objects, IReadOnlyList<JournalEntry> writes, IEnumerable<IgnoreRule> randomNames)
    {
        foreach (var write in writes.Where(write => write.GeneratedName && write.Name.Length >= SuffixLength))
            Add(write.Name[^SuffixLength..], "*");
        foreach (var source in objects) Learn(source);
        foreach (var rule in randomNames)
        {
            var pattern = rule with { Name = rule.Name + "*" };
            foreach (var source in objects.Where(source => pattern.Selects(source.Resource, source.Name))) Add(source.Name, pattern.Name);
            foreach (var write in writes.Where(write => pattern.Selects(write.Resource, write.Name))) Add(write.Name, pattern.Name);
        }

        _search = SearchValues.Create([.. _replacements.Keys], StringComparison.Ordinal);
        _lengths = [.. _replacements.Keys.Select(text => text.Length).Distinct().OrderDescending()];
    }

    /// <summary>Masks only what can be recognized without knowing the cluster.</summary>
    public static TextMasks General { get; } = new([], [], []);

    public string Apply(string text)
    {
        if (IsVersion6(text)) return "<address>";
        return ReplaceKnown(Variable().Replace(text, match => $"<{KindOf(match)}>"));
    }

    /// <summary>Like <see cref="Apply"/>, but keeps the values of <see cref="LastingIn"/>.</summary>
    public string ApplyWithinRun(string text, bool isSecret)
    {
        if (IsVersion6(text)) return _hostAddresses.Contains(text) ? "<address>" : text;
        return ReplaceKnown(Variable().Replace(text, match => IsLasting(match, isSecret) ? match.Value : $"<{KindOf(match)}>"));
    }

    /// <summary>Returns the values that differ between runs, but that users rely on within one: certificates, keys, and addresses other
    /// than those of pods and nodes.</summary>
    /// <param name="isSecret">In a Secret, a UID counts too, because it may be a password.</param>
    public IEnumerable<string> LastingIn(string text, bool isSecret)
    {
        if (IsVersion6(text)) return _hostAddresses.Contains(text) ? [] : [text];
        return Variable().Matches(text).Where(match => IsLasting(match, isSecret)).Select(match => match.Value);
    }

    public static bool HasPem(string text) => Variable().Matches(text).Any(match => KindOf(match) == "pem");

    private static bool IsVersion6(string text) => text.Contains(':', StringComparison.Ordinal) && IPAddress.TryParse(text, out _);

    private static string KindOf(Match match) => match.Groups.Values.Last(group => group.Success).Name;

    private bool IsLasting(Match match, bool isSecret) => KindOf(match) switch
    {
        "pem" => true,
        "uid" => isSecret,
        "address" => !match.Value.StartsWith("127.", StringComparison.Ordinal) && !_hostAddresses.Contains(match.Value),
        _ => false,
    };

    private void Learn(SourceObject source)
    {
        var metadata = source.Document["metadata"];
        if (source.Resource == "nodes") Add(source.Name, "<node>");
        _hostAddresses.UnionWith(AddressesOf(source).OfType<string>());
        if (source.Resource == "resourceslices.resource.k8s.io") LearnDevices(ApiJson.FromDocument<ResourceSlice>(source.Document));
        if (metadata?["generateName"] is not null && GeneratedSuffix().IsMatch(source.Name)) Add(source.Name[^SuffixLength..], "*");
        foreach (var label in HashLabels)
            if ((string?)metadata?["labels"]?[label] is { } value) Add(value, "<hash>");
    }

    private static IEnumerable<string?> AddressesOf(SourceObject source) => source.Resource switch
    {
        "nodes" => (ApiJson.FromDocument<KubeNode>(source.Document).Status?.Addresses ?? []).Select(address => address.Address),
        "pods" => (ApiJson.FromDocument<Pod>(source.Document).Status?.PodIPs ?? []).Select(address => address.Ip),
        _ => [],
    };

    /// <summary>Operators copy these names from claims. A name without a digit is likely to be an ordinary word.</summary>
    private void LearnDevices(ResourceSlice slice)
    {
        foreach (var name in (slice.Spec?.Devices ?? []).Select(device => device.Name ?? "").Where(name => name.Any(char.IsAsciiDigit)))
            Add(name, "<device>");
    }

    private void Add(string text, string replacement)
    {
        if (text.Length >= MinLength) _replacements[text] = replacement;
    }

    private string ReplaceKnown(string text)
    {
        var rest = text.AsSpan();
        if (!rest.ContainsAny(_search)) return text;
        var (result, known) = (new StringBuilder(), _replacements.GetAlternateLookup<ReadOnlySpan<char>>());
        for (int at; (at = rest.IndexOfAny(_search)) >= 0;)
        {
            result.Append(rest[..at]);
            rest = rest[at..];
            foreach (var length in _lengths)
            {
                if (length > rest.Length || !known.TryGetValue(rest[..length], out var replacement)) continue;
                result.Append(replacement);
                rest = rest[length..];
                break;
            }
        }

        return result.Append(rest).ToString();
    }

    [GeneratedRegex("[bcdfghjklmnpqrstvwxz2456789]{5}$")]
    private static partial Regex GeneratedSuffix();

    /// <summary>The name of the group that matches is the replacement. Numbers of 10, 13, 16 or 19 digits are Unix times.</summary>
    [GeneratedRegex("""
        (?<uid>[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})
        | (?<time>\b\d{4}-\d\d-\d\d[T\ ]\d\d:\d\d:\d\d(\.\d+)?(Z|\ ?[+-]\d\d:?\d\d)? | \b1[6-9]\d{8}(\d{3}){0,3}\b)
        | (?<address>\b127\.0\.0\.1:\d+ | \b\d{1,3}(\.\d{1,3}){3}\b)
        | (?<pem>-----BEGIN\ [^-]+-----[^-]*-----END\ [^-]+----- | \bLS0tLS1CRUdJTi[\w+/=]*)
        | (?<token>\beyJ[\w-]+\.[\w-]+\.[\w-]+ | (?<=kube-api-access-)[a-z0-9]{5})
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Variable();
}
