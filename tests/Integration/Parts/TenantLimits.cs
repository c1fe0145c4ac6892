using System.Collections;
using System.Reflection;
using MiniKube.Machinery.Limits;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>Finds the limits for tenants that are wired into a component, by following the references of its objects.</summary>
internal static class TenantLimits
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Classes that apply a limit only if the object that holds them calls them.</summary>
    private static readonly string[] Mechanisms = ["NamespaceShares", "PodBudget", "BudgetLimits", "InputTurns"];

    /// <returns>The names of the limits that an object holds or that its class declares, unless its <c>MultiTenant</c> is false.</returns>
    public static SortedSet<string> In(params object[] roots)
    {
        SortedSet<string> found = new(StringComparer.Ordinal);
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        var open = new Stack<(object Item, bool IsOff)>(roots.Select(root => (root, false)));
        while (open.TryPop(out var next))
        {
            if (!seen.Add(next.Item)) continue;
            var type = next.Item.GetType();
            var isMechanism = type.Assembly == typeof(Limit).Assembly || Mechanisms.Contains(type.Name);
            var isOff = isMechanism ? next.IsOff : type.GetProperty("MultiTenant")?.GetValue(next.Item) is false;
            if (!isOff) found.UnionWith(LimitsOf(next.Item).Where(limit => limit.IsForTenants).Select(limit => limit.Name));
            foreach (var part in PartsOf(next.Item).OfType<object>()) open.Push((part, isOff));
        }

        return found;
    }

    private static IEnumerable<Limit> LimitsOf(object item) =>
        item.GetType().GetFields(Declared | BindingFlags.Static).Concat(item.GetType().GetFields(Declared | BindingFlags.Instance))
            .Where(field => field.FieldType == typeof(Limit)).Select(field => field.GetValue(item)).OfType<Limit>();

    /// <summary>The objects of the platform are skipped, apart from collections and delegates: they lead to those of other tests.</summary>
    private static IEnumerable<object?> PartsOf(object item)
    {
        var type = item.GetType();
        if (item is Delegate call) return call.GetInvocationList().Select(single => single.Target);
        if (item is Array array) return type.GetElementType()!.IsPrimitive ? [] : array.Cast<object?>();
        var isOurs = type.Assembly.GetName().Name is { } name && (name.StartsWith("mk", StringComparison.Ordinal)
            || name.StartsWith("MiniKube", StringComparison.Ordinal));
        var isContainer = item is IEnumerable or System.Runtime.CompilerServices.ITuple
            || type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true;
        if (item is string || !(isOurs || isContainer)) return [];
        return FieldsOf(type).Where(field => !field.FieldType.IsPrimitive).Select(field => field.GetValue(item));
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(Declared | BindingFlags.Instance).Concat(FieldsOf(type.BaseType));
}
