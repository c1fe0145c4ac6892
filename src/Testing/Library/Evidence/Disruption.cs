using MiniKube.Testing.Comparing;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>Something that an upgrade has done to what was running: a changed pod template, a replaced or deleted object or value, or a
/// write of the new operator that was refused.</summary>
/// <param name="Key">Equal for the same disruption in two runs, whose values may differ.</param>
internal sealed record Disruption(Difference Change, string Key)
{
    /// <summary>Leaves out the objects that the new manifests change, and the pods of their workloads.</summary>
    /// <param name="before">The last wait of the scenario before the upgrade.</param>
    public static List<Disruption> Of(Pause before, Outcome run)
    {
        var manifests = run.Writes.Where(w => w.Sequence > before.Sequence && w.Changed && w.OfUser && !run.IsOfOperator(w))
            .Select(write => write.Target).ToHashSet();
        var (old, now, secrets) = (ByUid(before.State), ByUid(run.State), before.State!.Secrets);
        var running = run.State is null ? []
            : old.Values.Where(item => !IsOfManifests(item)).OrderBy(item => item.Id, StringComparer.Ordinal).ToList();
        return
        [
            .. running.SelectMany(item => TemplateChanges(item, now.GetValueOrDefault(item.Identity!.Uid), secrets)).Distinct(),
            .. Removals(running.Where(item => item.Origin is not null && !now.ContainsKey(item.Identity!.Uid)), run.State),
            .. Refusals(run, secrets),
        ];

        bool IsOfManifests(ObjectState item) => Chain(item).Where((owner, depth) => depth == 0 || IsWorkload(owner))
            .Any(owner => manifests.Contains($"{owner.Resource} {owner.Namespace}/{owner.Identity!.Name}"));

        // The limit ends a cycle of owners.
        IEnumerable<ObjectState> Chain(ObjectState? item)
        {
            for (var depth = 0; item is not null && depth < old.Count; depth++, item = old.GetValueOrDefault(item.Identity!.Owner ?? ""))
                yield return item;
        }
    }

    /// <summary>Returns the values that the new operator has replaced. See <see cref="KeptValues"/>.</summary>
    /// <param name="other">Another run without faults. It shows which values are random.</param>
    public static IEnumerable<Disruption> OfValues(Outcome run, Outcome other)
    {
        if (run is not { UpgradeStart: not null, Pauses: [.., { State: { } before }], State: { } after }) return [];
        var noise = other.Pauses is [.., { State: { } twin }] ? twin.FieldsThatDiffer(before).ToHashSet() : [];
        return KeptValues.LostByUpgrade(before, after, noise).Select(lost => new Disruption(lost, $"{lost.Subject}: {lost.Path}"));
    }

    private static Dictionary<string, ObjectState> ByUid(State? state) =>
        (state?.Objects ?? []).DistinctBy(item => item.Identity!.Uid).ToDictionary(item => item.Identity!.Uid, StringComparer.Ordinal);

    private static bool IsWorkload(ObjectState item) => item.Resource.Split('.') is [_, "apps" or "batch"];

    /// <summary>The pods of a changed template restart, at once or when they are next deleted. A pod restarts a container whose image
    /// changes.</summary>
    private static IEnumerable<Disruption> TemplateChanges(ObjectState old, ObjectState? now, SecretValues secrets) => now is null ? []
        : from path in old.Fields.Keys.Union(now.Fields.Keys).Order(StringComparer.Ordinal)
          where path.StartsWith("spec.", StringComparison.Ordinal) && (old.Resource == "pods"
              ? path.EndsWith("].image", StringComparison.Ordinal)
              : path.Contains(".template.", StringComparison.Ordinal))
          let was = old.Fields.GetValueOrDefault(path) is { } value ? secrets.Hide(value) : null
          let becomes = now.Fields.GetValueOrDefault(path) is { } value ? secrets.Hide(value) : null
          where old.Fields.GetValueOrDefault(path) != now.Fields.GetValueOrDefault(path)
          let change = new ChangedTemplate(ObjectName.Of(old), path, State.Show(was, becomes), State.Show(becomes, was))
          select new Disruption(change, $"{old.Id}: {path}");

    /// <summary>A Deployment's old ReplicaSet leaves the state when it has no pods, and its pods are reported themselves.</summary>
    private static IEnumerable<Disruption> Removals(IEnumerable<ObjectState> gone, State? after) =>
        from item in gone
        where item is not { Resource: "replicasets.apps", Identity.Owner: not null }
        group item by item.Id into same
        let isReplaced = after!.Objects.Any(item => item.Id == same.Key)
        where !isReplaced || !IsOwnSetup(same.First())
        let removal = new Removal(ObjectName.Of(same.First()), same.Count(), isReplaced)
        select new Disruption(removal, removal.ToString());

    /// <summary>Whether an operator may make this object again at every start, as it does to register its webhooks.</summary>
    private static bool IsOwnSetup(ObjectState item)
    {
        var isRegistration = item.Resource.EndsWith("registration.k8s.io", StringComparison.Ordinal);
        var isCertificate = item.Resource == "secrets" && item.Fields.ContainsKey("data.tls.crt");
        return item.Origin?.Step == 0 && (isRegistration || isCertificate);
    }

    /// <summary>What the old operator was refused too is not the upgrade's doing.</summary>
    private static IEnumerable<Disruption> Refusals(Outcome run, SecretValues secrets)
    {
        var rejected = run.Writes.Where(write => write.IsRejected && run.IsOfOperator(write)).ToLookup(w => w.Sequence > run.UpgradeStart);
        return
            from write in rejected[true].ExceptBy(rejected[false].Select(KeyOf), KeyOf)
            let message = Report.Shorten(secrets.Hide(write.Message ?? write.Reason ?? ""))
            select new Disruption(new RefusedWrite(new(write.Resource, write.Namespace, write.Name), write.Request, message), KeyOf(write));

        static string KeyOf(JournalEntry write) => (write with { Name = "" }).ToString();
    }
}
