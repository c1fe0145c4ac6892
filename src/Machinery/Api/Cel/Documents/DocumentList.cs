using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>A list of a document.</summary>
/// <param name="element">Null where there is no schema.</param>
internal sealed class DocumentList(JsonArray elements, SchemaNode? element) : CelList
{
    public override int Count => elements.Count;

    public override CelValue this[int index] => CelDocument.Of(elements[index], element);
}

/// <summary>A list that the schema declares as a set or a map. Its order does not count in a comparison, and <c>+</c> replaces the elements
/// that are in both lists.</summary>
/// <param name="keys">The fields that tell elements apart; empty for a set.</param>
internal sealed class MergingList(CelList elements, IReadOnlyList<string> keys) : CelList
{
    public override int Count => elements.Count;

    public override CelValue this[int index] => elements[index];

    public static CelList For(JsonArray elements, SchemaNode schema)
    {
        var list = new DocumentList(elements, schema.Element);
        return schema.ListType is ListType.Set or ListType.Map ? new MergingList(list, schema.ListKeys) : list;
    }

    public override bool IsEqualTo(CelList other, CelBudget? budget)
    {
        if (Count != other.Count) return false;
        budget?.Work(16 * Count);
        var mine = new Dictionary<CelValue, CelValue>(new BudgetedComparer(budget));
        foreach (var element in elements.ToArray()) mine[KeyOf(element, budget)] = element;
        // If a key is repeated, only the order tells the elements apart.
        if (keys.Count > 0 && mine.Count < Count) return base.IsEqualTo(other, budget);
        var matched = new HashSet<CelValue>(mine.Comparer); // the other list can repeat a value, for example a time in two notations
        foreach (var element in other.ToArray())
        {
            var key = KeyOf(element, budget);
            if (!mine.TryGetValue(key, out var found) || !Equality.AreEqual(found, element, budget)) return false;
            matched.Add(key);
        }

        return matched.Count == mine.Count;
    }

    public override CelList Plus(CelList other, CelBudget budget)
    {
        budget.Work(32L * (Count + other.Count));
        var merged = elements.ToArray().ToList();
        var places = new Dictionary<CelValue, int>(new BudgetedComparer(budget));
        for (var i = 0; i < merged.Count; i++) places[KeyOf(merged[i], budget)] = i;
        foreach (var element in other.ToArray())
        {
            if (places.TryGetValue(KeyOf(element, budget), out var place))
            {
                merged[place] = element;
            }
            else
            {
                places[KeyOf(element, budget)] = merged.Count;
                merged.Add(element);
            }
        }

        return new MergingList(new ArrayList([.. merged]), keys);
    }

    private CelValue KeyOf(in CelValue element, CelBudget? budget)
    {
        if (keys.Count == 0 || element.Kind != CelKind.Map) return element;
        for (var i = 0; i < keys.Count; i++) budget?.Work(keys[i].Length);
        var map = element.AsMap;
        return keys.Count == 1 ? FieldOf(map, keys[0]) : CelValue.ListOf([.. keys.Select(k => FieldOf(map, k))]);
    }

    private static CelValue FieldOf(CelMap map, string name) =>
        map is DocumentMap document ? document.AsWritten(name) : map.TryGetField(name, out var key) ? key : CelValue.Null;
}
