using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>The path of a printer column, evaluated as strictly as in Kubernetes: an index that is out of range, or a comparison of
/// different types, leaves the cell empty. <c>JsonPathExpression</c>, for the paths that people type, is more tolerant.</summary>
internal sealed partial class ColumnPath
{
    private readonly List<Step> _steps;

    private ColumnPath(List<Step> steps) => _steps = steps;

    /// <summary>Adds what it selects in one value.</summary>
    /// <returns>False if the step cannot be applied to the value.</returns>
    private delegate bool Step(JsonNode? value, List<JsonNode?> selected, Budget budget);

    /// <returns>Null if the path cannot be applied, or has used up the budget.</returns>
    public List<JsonNode?>? Select(JsonNode? root, Budget budget)
    {
        List<JsonNode?> values = [root];
        for (int i = 0; i < _steps.Count && values.Count > 0; i++)
        {
            List<JsonNode?> selected = [];
            foreach (JsonNode? value in values)
            {
                int before = selected.Count;
                if (!_steps[i](value, selected, budget) || !budget.Spend(1 + selected.Count - before)) return null;
            }
            values = selected;
        }
        return values;
    }

    /// <summary>A name that is too long for a key is not looked up, because each lookup would read all of it.</summary>
    private static Step Member(string name) => (value, selected, _) =>
    {
        if (value is JsonObject obj && name.Length <= ApiLimits.KeyLength && obj.TryGetPropertyValue(name, out JsonNode? member))
            selected.Add(member);
        return true;
    };

    private static Step Literal(JsonNode literal) => (_, selected, _) =>
    {
        selected.Add(literal);
        return true;
    };

    private static bool Children(JsonNode? value, List<JsonNode?> selected, Budget budget)
    {
        selected.AddRange(value as JsonArray ?? (value as JsonObject)?.Select(m => m.Value) ?? []);
        return true;
    }

    /// <summary>The value, and all objects and lists below it.</summary>
    private static bool Descendants(JsonNode? value, List<JsonNode?> selected, Budget budget)
    {
        if (value is not (JsonObject or JsonArray)) return true;
        selected.Add(value);
        List<JsonNode?> children = [];
        return Children(value, children, budget) && budget.Spend(children.Count) && children.All(c => Descendants(c, selected, budget));
    }

    /// <summary>Negative positions count from the end.</summary>
    /// <param name="end">Null for the end of the list.</param>
    private static Step Slice(long start, long? end, long stride) => (value, selected, _) =>
    {
        if (value is not JsonArray list) return value is null;
        var (from, to) = (start < 0 ? start + list.Count : start, end < 0 ? end + list.Count : end ?? list.Count);
        if (from == to) return true;
        if (from < 0 || from > to || to > list.Count || stride <= 0) return false;
        for (long i = from; i < to; i += Math.Min(stride, list.Count)) selected.Add(list[(int)i]);
        return true;
    };

    private static Step Union(ColumnPath[] paths) => (value, selected, budget) =>
    {
        foreach (ColumnPath path in paths)
        {
            if (path.Select(value, budget) is not { } found) return false;
            selected.AddRange(found);
        }
        return true;
    };

    /// <param name="right">Null to select the items in which <paramref name="left"/> exists.</param>
    private static Step Filter(ColumnPath left, string comparison, ColumnPath? right) => (value, selected, budget) =>
    {
        if (value is not JsonArray list || !budget.Spend(list.Count)) return false;
        foreach (JsonNode? item in list)
        {
            List<JsonNode?>? found = left.Select(item, budget);
            bool? holds = right is null ? found?.Count > 0 : (found, right.Select(item, budget)) switch
            {
                ([], _) or ([_], []) => false,
                ([{ } a], _) when comparison is not ("==" or "!=") && a.GetValueKind() is JsonValueKind.True or JsonValueKind.False => null,
                ([{ } a], [{ } b]) => Holds(comparison, Compare(a, b, budget)),
                _ => null,
            };
            if (holds is null) return false;
            if (holds == true) selected.Add(item);
        }
        return true;
    };

    /// <returns>Null if the values are not scalars of the same type. Integers and fractions are different types.</returns>
    private static int? Compare(JsonNode a, JsonNode b, Budget budget) => (Scalar(a), Scalar(b)) switch
    {
        (string x, string y) when budget.Spend(Math.Min(x.Length, y.Length) / 32) => string.CompareOrdinal(x, y),
        (long x, long y) => x.CompareTo(y),
        (double x, double y) => x.CompareTo(y),
        (bool x, bool y) => x.CompareTo(y),
        _ => null,
    };

    private static object? Scalar(JsonNode value) => value.GetValueKind() switch
    {
        JsonValueKind.String => value.GetValue<string>(),
        JsonValueKind.True or JsonValueKind.False => value.GetValue<bool>(),
        JsonValueKind.Number => long.TryParse(value.ToJsonString(), CultureInfo.InvariantCulture, out long whole)
            ? (object)whole
            : double.Parse(value.ToJsonString(), CultureInfo.InvariantCulture),
        _ => null,
    };

    private static bool? Holds(string comparison, int? order) => order is null ? null : comparison switch
    {
        "==" => order == 0,
        "!=" => order != 0,
        "<" => order < 0,
        ">" => order > 0,
        "<=" => order <= 0,
        ">=" => order >= 0,
        _ => null,
    };

    /// <summary>The values that the paths of one row may still visit. Each <c>..</c> and each union multiplies them.</summary>
    internal sealed class Budget(long values)
    {
        private long _left = values;

        public bool Spend(int count) => (_left -= count) >= 0;
    }
}
