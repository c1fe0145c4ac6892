using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>Which names are in use in each group: by built-in resources, and by definitions whose names were accepted.</summary>
internal sealed class UsedNames
{
    private const string BuiltIn = "";

    private readonly Dictionary<(string Group, string Name), string> _resources = [];
    private readonly Dictionary<(string Group, string Kind), string> _kinds = [];

    public UsedNames()
    {
        foreach (ResourceType type in ResourceTable.All.Select(r => r.Type))
        {
            foreach (string name in type.ShortNames.Append(type.Plural).Append(type.Singular))
                _resources.TryAdd((type.Group, name), BuiltIn);
            _kinds.TryAdd((type.Group, type.Kind), BuiltIn);
            _kinds.TryAdd((type.Group, type.ListKind), BuiltIn);
        }
    }

    /// <param name="definition">Its accepted names are in use from now on, except those that belong to another.</param>
    public void Add(CustomResourceDefinition definition)
    {
        if (definition.Status?.AcceptedNames is not { } names)
            return;
        var (group, owner) = (definition.Spec!.Group, definition.Metadata!.Name!);
        string?[] resources = [names.Plural, names.Singular, .. names.ShortNames ?? []];
        foreach (string? name in resources.Where(n => !string.IsNullOrEmpty(n)))
            _resources.TryAdd((group, name!), owner);
        foreach (string? kind in new[] { names.Kind, names.ListKind }.Where(n => !string.IsNullOrEmpty(n)))
            _kinds.TryAdd((group, kind!), owner);
    }

    /// <summary>The definition with its names accepted or refused, and its conditions; the same reference if nothing changes.</summary>
    public CustomResourceDefinition Decide(CustomResourceDefinition definition, DateTimeOffset now)
    {
        CustomResourceDefinitionNames wanted = definition.Spec!.Names!;
        CustomResourceDefinitionNames old = definition.Status?.AcceptedNames ?? new CustomResourceDefinitionNames();
        string[] conflicts =
        [
            Conflict(_resources, definition, "PluralConflict", [wanted.Plural]),
            Conflict(_resources, definition, "SingularConflict", [wanted.Singular]),
            Conflict(_resources, definition, "ShortNamesConflict", [.. wanted.ShortNames ?? []]),
            Conflict(_kinds, definition, "KindConflict", [wanted.Kind]),
            Conflict(_kinds, definition, "ListKindConflict", [wanted.ListKind]),
        ];
        var accepted = new CustomResourceDefinitionNames
        {
            Plural = conflicts[0].Length == 0 ? wanted.Plural : old.Plural,
            Singular = conflicts[1].Length == 0 ? wanted.Singular : old.Singular,
            ShortNames = conflicts[2].Length == 0 ? wanted.ShortNames : old.ShortNames,
            Kind = conflicts[3].Length == 0 ? wanted.Kind : old.Kind,
            ListKind = conflicts[4].Length == 0 ? wanted.ListKind : old.ListKind,
            Categories = wanted.Categories,
        };
        if (!Same(accepted, old))
        {
            definition = definition with
            {
                Status = (definition.Status ?? new CustomResourceDefinitionStatus()) with { AcceptedNames = accepted },
            };
        }
        if (ApiApproval.Of(definition) is { } approval)
            definition = definition.With(ApiApproval.Condition, approval.IsApproved, approval.Reason, approval.Message, now);
        return WithConditions(definition, Array.Find(conflicts, c => c.Length > 0), now);
    }

    private static CustomResourceDefinition WithConditions(CustomResourceDefinition definition, string? conflict, DateTimeOffset now)
    {
        definition = conflict?.Split(' ', 2) is [var reason, var message]
            ? definition.With(DefinitionStatus.NamesAccepted, false, reason, message, now)
            : definition.With(DefinitionStatus.NamesAccepted, true, "NoConflicts", "no conflicts found", now);
        if (definition.Status.Has(DefinitionStatus.Established))
            return definition; // objects may exist, so this is never taken back
        if (conflict is not null && !definition.Status.IsServed())
            return definition.With(DefinitionStatus.Established, false, "NotAccepted", "not all names are accepted", now);
        return WebhookClientRules.IsBrokenBundle(definition.Spec!.Conversion?.Webhook?.ClientConfig?.CaBundle)
            ? definition.With(DefinitionStatus.Established, false, DefinitionStatus.InvalidCaBundle,
                "The conversion webhook CABundle is invalid", now)
            : definition.With(DefinitionStatus.Established, true, "InitialNamesAccepted", "the initial names have been accepted", now);
    }

    /// <returns>The reason and the names in use, or an empty string.</returns>
    private static string Conflict(Dictionary<(string, string), string> used, CustomResourceDefinition definition, string reason,
        string?[] names)
    {
        IEnumerable<string> taken = names
            .Where(n => used.TryGetValue((definition.Spec!.Group, n ?? ""), out string? owner) && owner != definition.Metadata!.Name)
            .Select(n => $"\"{n}\" is already in use");
        string message = string.Join(", ", taken);
        return message.Length == 0 ? "" : $"{reason} {message}";
    }

    private static bool Same(CustomResourceDefinitionNames a, CustomResourceDefinitionNames b) =>
        a with { ShortNames = null, Categories = null } == b with { ShortNames = null, Categories = null }
            && (a.ShortNames ?? []).SequenceEqual(b.ShortNames ?? []) && (a.Categories ?? []).SequenceEqual(b.Categories ?? []);
}
