using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Machinery.Formats;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>Reads CoreDNS's <c>cache</c>. The sizes and <c>prefetch</c> change no answer, and are accepted without an effect.</summary>
internal static class CacheDirective
{
    private static readonly CacheRule WithoutSeconds = new(TimeSpan.FromHours(1), TimeSpan.FromMinutes(30));

    public static CacheRule Parse(Directive line)
    {
        var plain = line.Words switch
        {
            [_] => WithoutSeconds,
            [_, var seconds] => new CacheRule(SpanOf(line, seconds), SpanOf(line, seconds)),
            _ => throw line.Unsupported("cache [SECONDS]"),
        };
        return line.Block.Aggregate(plain, (rule, option) => option.Words switch
        {
            ["success" or "denial", _] or ["prefetch", _, ..] => rule,
            ["success", _, var seconds] => rule with { MaxAge = SpanOf(option, seconds) },
            ["denial", _, var seconds] => rule with { MaxAgeOfDenials = SpanOf(option, seconds) },
            ["disable", "success" or "denial", "cluster.local"] => rule, // kubeadm's default; the cluster's own names are never cached
            ["disable", "success"] => rule with { MaxAge = TimeSpan.Zero },
            ["disable", "denial"] => rule with { MaxAgeOfDenials = TimeSpan.Zero },
            ["serve_stale"] => rule with { StaleFor = TimeSpan.FromHours(1) },
            ["serve_stale", var text, .. var mode] when mode is [] or ["immediate" or "verify"] && GoDuration.TryParse(text, out var span)
                && span is { Ticks: >= 0, Days: < 365 } => rule with { StaleFor = span, VerifiesStale = mode is ["verify"] },
            _ => throw option.Unsupported("success, denial, disable, prefetch or serve_stale [DURATION [immediate|verify]]"),
        });
    }

    private static TimeSpan SpanOf(Directive line, string seconds) => TimeSpan.FromSeconds(line.SecondsOf(seconds));
}
