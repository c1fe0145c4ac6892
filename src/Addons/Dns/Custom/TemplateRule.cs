using System.Text.RegularExpressions;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>template</c> with a fixed answer, which is how a Corefile has wildcards.</summary>
/// <param name="Patterns">If there are any, one must match the name.</param>
/// <param name="Fallthrough">Where names that match no pattern are passed on. Elsewhere they fail.</param>
internal sealed record TemplateRule(RecordType Type, Zones Zones, IReadOnlyList<Regex> Patterns, Answer Answer, Zones Fallthrough)
{
    private const string Syntax = "match, rcode, fallthrough, or answer \"{{ .Name }} TTL IN A|AAAA|CNAME VALUE\"";

    public static TemplateRule Parse(Directive line)
    {
        if (line.Words is not [_, "IN" or "ANY", var typeName, .. var zones] || !Enum.TryParse<RecordType>(typeName, out var type))
            throw line.Unsupported("template IN TYPE [ZONE...]");
        var empty = new TemplateRule(type, line.ZonesOf(zones), [], new Answer(ResponseCode.NoError, []), Zones.None);
        return line.Block.Aggregate(empty, (rule, option) => option.Words switch
        {
            ["match", .. var patterns] => rule with { Patterns = [.. rule.Patterns, .. patterns.Select(option.PatternOf)] },
            ["answer", var text] => rule with { Answer = WithRecord(rule.Answer, option, text) },
            ["rcode", var name] when Enum.TryParse<ResponseCode>(name, ignoreCase: true, out var code) && Enum.IsDefined(code) =>
                rule with { Answer = rule.Answer with { Code = code } },
            ["fallthrough", .. var passed] => rule with { Fallthrough = option.ZonesOf(passed) },
            ["upstream"] => rule, // aliases are always followed
            _ => throw option.Unsupported(Syntax),
        });
    }

    /// <returns>Null if the question is passed on.</returns>
    public Answer? Find(string name, RecordType type)
    {
        if ((Type != RecordType.ANY && Type != type) || !Zones.Contains(name)) return null;
        if (Patterns.Count > 0 && !Patterns.Any(p => p.IsMatch(name + ".")))
            return Fallthrough.Contains(name) ? null : new(ResponseCode.ServFail, []);
        var records = Answer.Records.Where(r => r.Type == type || r.Type == RecordType.CNAME);
        return Answer with { Records = [.. records.Select(r => r with { Name = name })] };
    }

    private static Answer WithRecord(Answer answer, Directive option, string text)
    {
        var words = text.Replace("{{ .Name }}", "{{.Name}}", StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Where(w => w != "IN").ToArray() is not ["{{.Name}}", .. { Length: < 2 } ttl, "A" or "AAAA" or "CNAME", var value])
            throw option.Unsupported(Syntax);
        var target = words[^2] == "CNAME" ? option.NameOf(value) : null;
        var record = target is null ? DnsRecord.Address("", option.AddressOf(value)) : DnsRecord.Alias("", target);
        if (record.Type.ToString() != words[^2]) throw option.Error($"{value} is not an address of type {words[^2]}");
        return answer with
        {
            Records = [.. answer.Records, record],
            Ttl = ttl is [var seconds] ? option.SecondsOf(seconds) : null,
            ExternalTarget = target,
        };
    }
}
