using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using ResourceList = System.Collections.Generic.IReadOnlyDictionary<string, MiniKube.Machinery.Api.Quantities.Quantity>;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Namespaces, and the ResourceQuotas and LimitRanges that restrict them.</summary>
internal static class NamespaceDescription
{
    private const string LimitHeaders = "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio";

    public static TabbedText Of(Namespace item, IReadOnlyList<ResourceQuota> quotas, IReadOnlyList<LimitRange> ranges)
    {
        var text = Pieces.Head(item).LabelsAndAnnotations(item).Add(0, $"Status:\t{item.Status?.Phase}")
            .Conditions("Type\tStatus\tLastTransitionTime\tReason\tMessage",
                item.Status?.Conditions?.Select(c =>
                    $"{c.Type}\t{c.Status}\t{Pieces.Moment(c.LastTransitionTime)}\t{c.Reason}\t{c.Message}"))
            .Add(0, quotas.Count == 0 ? "\nNo resource quota." : "\nResource Quotas");
        foreach (var quota in quotas)
            text.Fields(1, ("Name", quota.Name)).Scopes(1, "* ", quota).Lines(1, ["Resource\tUsed\tHard", "--------\t---\t---"])
                .Lines(1, (quota.Status?.Hard).Sorted().Select(hard => $"{hard.Key}\t{Used(quota, hard.Key)}\t{hard.Value}"));
        return ranges.Count == 0
            ? text.Add(0, "\nNo LimitRange resource.")
            : text.Add(0, "\nResource Limits")
                .Lines(0, ranges.SelectMany(Limits).Prepend(Pieces.Underline(LimitHeaders)).Prepend(LimitHeaders).Select(row => " " + row));
    }

    public static TabbedText Quota(ResourceQuota quota) => Pieces.Head(quota).Scopes(0, " * ", quota).Table(0, "Resource\tUsed\tHard",
        (quota.Status?.Hard).Sorted().Select(hard => $"{hard.Key}\t{InUnitsOf(hard.Value, Used(quota, hard.Key))}\t{hard.Value}"));

    public static TabbedText LimitRange(LimitRange range) => Pieces.Head(range).Table(0, LimitHeaders, Limits(range));

    private static IEnumerable<string> Limits(LimitRange range) =>
        from item in range.Spec?.Limits ?? []
        let columns = new[] { item.Min, item.Max, item.DefaultRequest, item.Default, item.MaxLimitRequestRatio }
        from resource in columns.SelectMany(amounts => amounts?.Keys ?? []).Distinct().Order(StringComparer.Ordinal)
        select $"{item.Type}\t{resource}\t{string.Join('\t', columns.Select(amounts => Amount(amounts, resource)?.ToString() ?? "-"))}";

    private static Quantity? Amount(ResourceList? amounts, string resource) =>
        amounts?.TryGetValue(resource, out var amount) == true ? amount : null;

    private static Quantity Used(ResourceQuota quota, string resource) => Amount(quota.Status?.Used, resource) ?? Quantity.Zero;

    private static Quantity InUnitsOf(Quantity hard, Quantity used) => IsBinary(hard) == IsBinary(used)
        ? used
        : Quantity.FromValue(used.Value, IsBinary(hard) ? QuantityFormat.BinarySi : QuantityFormat.DecimalSi);

    private static bool IsBinary(Quantity amount) => amount.ToString().EndsWith('i');

    private static TabbedText Scopes(this TabbedText text, int level, string bullet, ResourceQuota quota)
    {
        List<string> scopes = [.. (quota.Spec?.Scopes ?? []).Order(StringComparer.Ordinal)];
        return text.Fields(level, ("Scopes", Pieces.IfAny(string.Join(", ", scopes))))
            .Lines(level, scopes.Select(ScopeMeaning).OfType<string>().Select(meaning => $"{bullet}Matches all pods that {meaning}"));
    }

    private static string? ScopeMeaning(string scope) => scope switch
    {
        "Terminating" =>
            "have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.",
        "NotTerminating" => "do not have an active deadline. "
            + "These pods usually include long running pods whose container command is not expected to terminate.",
        "BestEffort" => "do not have resource requirements set. These pods have a best effort quality of service.",
        "NotBestEffort" => "have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.",
        _ => null,
    };
}
