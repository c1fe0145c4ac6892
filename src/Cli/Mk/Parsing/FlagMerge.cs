namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Merges the values of an option such as <c>--kubelet-arg</c> into a component's saved flags, by name. Saved flags have the form
/// <c>--NAME=VALUE</c> or <c>--NAME</c>. Applying the same values again changes nothing.</summary>
internal static class FlagMerge
{
    private const string Controllers = "controllers";
    private const string Taints = "register-with-taints";
    private const string EnabledPlugins = "enable-admission-plugins";
    private const string DisabledPlugins = "disable-admission-plugins";

    /// <summary>Its values may contain commas, so the flag is repeated for each item.</summary>
    private const string RequiredClaim = "oidc-required-claim";

    /// <summary>The flags whose items are independent settings, and merge by name too. Any other list, such as that of the cipher suites,
    /// is one setting.</summary>
    private static readonly string[] ItemFlags =
    [
        EnabledPlugins, DisabledPlugins, "feature-gates", "runtime-config", RequiredClaim, Controllers, "node-labels", Taints,
        "allowed-unsafe-sysctls", "kube-reserved", "system-reserved", "eviction-hard", "eviction-soft", "eviction-soft-grace-period",
        "eviction-minimum-reclaim",
    ];

    /// <param name="values">Each is <c>NAME=VALUE</c>, <c>NAME</c>, <c>NAME-</c> or <c>none</c>.</param>
    /// <param name="defaults">The flags of mk whose items stay when the user first sets the flag.</param>
    public static List<string> Apply(IReadOnlyList<string> saved, IReadOnlyList<string> values, IReadOnlyList<string> defaults)
    {
        var flags = values.Where(value => value is not ListChange.None).Select(value => "--" + value.TrimStart('-'));
        var given = WithoutOverruled([.. flags]).ToLookup(NameOf, StringComparer.Ordinal);
        var kept = values.Contains(ListChange.None, StringComparer.Ordinal) ? [] : saved;

        List<string> merged = [];
        foreach (var name in kept.Select(NameOf).Union(given.Select(group => group.Key), StringComparer.Ordinal))
        {
            var earlier = WithoutOpposites(name, Named(name, kept), given);
            if (!given.Contains(name))
            {
                merged.AddRange(earlier);
                continue;
            }

            merged.AddRange(Merge(name, earlier.Count > 0 ? earlier : Named(name, defaults), [.. given[name]]));
        }

        return merged;
    }

    /// <summary>Exceptions add to the earlier list. Any other list names all that run.</summary>
    public static List<string> MergeControllers(IReadOnlyList<string> saved, IReadOnlyList<string> given)
    {
        var hasExceptions = given.Count > 1 && given.Contains("*", StringComparer.Ordinal);
        var isOnlyExceptions = given.All(item => item.StartsWith('-'));
        var addsExceptions = isOnlyExceptions || (hasExceptions && saved.Contains("*", StringComparer.Ordinal));
        var keepsSaved = addsExceptions || given.All(ListChange.IsRemoval);
        return ListChange.Merge(keepsSaved ? saved : [], given, (value, entry) => NamesItem(Controllers, value, entry));
    }

    /// <summary>The settings in flags, as the user would type them. Each item of a list is a setting.</summary>
    public static IEnumerable<string> Settings(IEnumerable<string> flags) => flags.SelectMany(flag =>
    {
        var name = NameOf(flag);
        var items = HasItems(name) ? ItemsOf(flag) : [];
        return items.Count > 0 ? items.Select(item => $"{name}={item}") : [flag.TrimStart('-')];
    });

    /// <summary>Whether a value removes a flag or an item.</summary>
    public static bool Removes(string value) => RemovesFlag(value) || (HasItems(NameOf(value)) && ItemsOf(value).Any(ListChange.IsRemoval));

    /// <summary>Whether a value takes the place of an earlier one.</summary>
    public static bool Replaces(string value, string earlier)
    {
        var name = NameOf(value);
        return string.Equals(name, NameOf(earlier), StringComparison.Ordinal) && !HasItems(name);
    }

    private static List<string> Merge(string name, List<string> earlier, List<string> given)
    {
        // A removal also ends what was given before it, as in a configuration file.
        var removal = given.FindLastIndex(RemovesFlag);
        var added = given[(removal + 1)..];
        if (!HasItems(name) || added.Count == 0)
            return added;

        // An empty value is an empty list.
        List<string> newItems = [.. added.SelectMany(ItemsOf)];
        if (newItems.Count == 0)
            return added;

        List<string> oldItems = removal < 0 ? [.. earlier.SelectMany(ItemsOf)] : [];
        var items = name is Controllers
            ? MergeControllers(oldItems, newItems)
            : ListChange.Merge(oldItems, newItems, (value, entry) => NamesItem(name, value, entry));
        return FlagsOf(name, items);
    }

    /// <summary>Takes a plugin out of a flag if a later flag says the opposite, as when the command line follows a file.</summary>
    private static IEnumerable<string> WithoutOverruled(List<string> flags) => flags.SelectMany((flag, index) =>
    {
        var later = flags.Skip(index + 1).ToLookup(NameOf, StringComparer.Ordinal);
        return ItemsOf(flag).Count == 0 ? [flag] : WithoutOpposites(NameOf(flag), [flag], later);
    });

    /// <summary>The API server disables a plugin that is in both lists, so the newer choice replaces the saved one.</summary>
    private static List<string> WithoutOpposites(string name, List<string> saved, ILookup<string, string> given)
    {
        if (name is not (EnabledPlugins or DisabledPlugins))
            return saved;

        var opposite = name is EnabledPlugins ? DisabledPlugins : EnabledPlugins;
        if (!given.Contains(opposite))
            return saved;

        return FlagsOf(name, [.. saved.SelectMany(ItemsOf).Except(given[opposite].SelectMany(ItemsOf), StringComparer.Ordinal)]);
    }

    /// <summary>As in <c>kubectl taint</c>, a key can have one taint for each effect, and a key without an effect names them all.</summary>
    private static bool NamesItem(string flag, string value, string item)
    {
        if (flag is not Taints)
            return string.Equals(KeyOf(value), KeyOf(item), StringComparison.Ordinal);

        var named = value.Split(':', 2);
        var hasKey = string.Equals(KeyOf(named[0]), KeyOf(item.Split(':')[0]), StringComparison.Ordinal);
        return hasKey && (named.Length == 1 || item.EndsWith(":" + named[1], StringComparison.Ordinal));
    }

    private static List<string> FlagsOf(string name, List<string> items)
    {
        if (name is RequiredClaim || items.Count == 0)
            return items.ConvertAll(item => $"--{name}={item}");

        return [$"--{name}={string.Join(',', items)}"];
    }

    private static List<string> ItemsOf(string flag)
    {
        var parts = flag.Split('=', 2);
        if (parts is not [_, { Length: > 0 }])
            return [];

        return NameOf(flag) is RequiredClaim ? [parts[1]] : ListChange.Split([parts[1]]);
    }

    private static List<string> Named(string name, IEnumerable<string> flags) =>
        [.. flags.Where(flag => string.Equals(NameOf(flag), name, StringComparison.Ordinal))];

    private static bool HasItems(string name) => ItemFlags.Contains(name, StringComparer.Ordinal);

    private static bool RemovesFlag(string value) => ListChange.IsRemoval(value) && !value.Contains('=', StringComparison.Ordinal);

    private static string NameOf(string flag) => flag.Split('=')[0].Trim('-');

    private static string KeyOf(string item) => item.Split('=', '<')[0].TrimStart('-');
}
