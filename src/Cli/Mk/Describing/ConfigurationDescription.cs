using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>ConfigMaps, Secrets, Namespaces, ServiceAccounts and ResourceQuotas. The values of a Secret are never shown.</summary>
public static class ConfigurationDescription
{
    public static TabbedText ConfigMap(ConfigMap map)
    {
        var text = Head(map).Add(0, "").Add(0, "Data").Add(0, "====");
        foreach (var (key, value) in map.Data.Sorted())
        {
            text.Add(0, $"{key}:").Add(0, "----");
            foreach (var line in value.Split('\n')) text.Add(0, line);
            text.Add(0, "");
            text.Flush();
        }

        text.Add(0, "").Add(0, "BinaryData").Add(0, "====");
        foreach (var (key, value) in map.BinaryData.Sorted()) text.Add(0, $"{key}: {value.Length} bytes");
        return text.Add(0, "");
    }

    public static TabbedText Secret(Secret secret)
    {
        var text = Head(secret).Add(0, "").Add(0, $"Type:\t{secret.Type}").Add(0, "").Add(0, "Data").Add(0, "====");
        foreach (var (key, value) in secret.Data.Sorted()) text.Add(0, $"{key}:\t{value.Length} bytes");
        return text;
    }

    public static TabbedText Namespace(Namespace item)
    {
        var text = new TabbedText().Add(0, $"Name:\t{item.Name}").Labels(item.Labels).Annotations(item.Annotations);
        text.Add(0, $"Status:\t{item.Status?.Phase}");
        if (item.Status?.Conditions is { Count: > 0 } conditions)
        {
            text.Add(0, "Conditions:")
                .Add(1, "Type\tStatus\tLastTransitionTime\tReason\tMessage")
                .Add(1, "----\t------\t------------------\t------\t-------");
            foreach (var c in conditions)
                text.Add(1, $"{c.Type}\t{c.Status}\t{Pieces.Moment(c.LastTransitionTime)}\t{c.Reason}\t{c.Message}");
        }

        return text.Add(0, "").Add(0, "No resource quota.").Add(0, "").Add(0, "No LimitRange resource.");
    }

    public static TabbedText ServiceAccount(ServiceAccount account) => Head(account)
        .Add(0, $"Image pull secrets:\t{List(account.ImagePullSecrets?.Select(s => s.Name))}")
        .Add(0, $"Mountable secrets:\t{List(account.Secrets?.Select(s => s.Name))}")
        .Add(0, "Tokens:\t<none>");

    public static TabbedText Quota(ResourceQuota quota)
    {
        var text = new TabbedText().Fields(0, ("Name", quota.Name), ("Namespace", quota.Namespace));
        List<string> scopes = [.. (quota.Spec?.Scopes ?? []).Order(StringComparer.Ordinal)];
        if (scopes.Count > 0) text.Add(0, $"Scopes:\t{string.Join(", ", scopes)}");
        foreach (var meaning in scopes.Select(ScopeMeaning).OfType<string>()) text.Add(0, $" * Matches all pods that {meaning}");
        text.Add(0, "Resource\tUsed\tHard").Add(0, "--------\t----\t----");
        foreach (var (name, hard) in (quota.Status?.Hard).Sorted())
        {
            var used = quota.Status?.Used is { } usage && usage.TryGetValue(name, out var amount) ? amount.ToString() : "0";
            text.Add(0, $"{name}\t{used}\t{hard}");
        }

        return text;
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

    private static TabbedText Head(IKubeObject item) =>
        new TabbedText().Add(0, $"Name:\t{item.Name}")
            .Add(0, $"Namespace:\t{item.Namespace}")
            .Labels(item.Labels)
            .Annotations(item.Annotations);

    private static string List(IEnumerable<string?>? names) => string.Join("\n\t", names ?? []) is { Length: > 0 } list ? list : "<none>";
}
