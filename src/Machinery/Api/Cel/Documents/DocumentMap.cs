using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>An object or a map of a document.</summary>
/// <param name="schema">Null where there is none.</param>
internal sealed class DocumentMap(JsonObject members, SchemaNode? schema) : CelMap
{
    private readonly bool _hasFields = schema?.Type == SchemaType.Object;

    public override int Count => members.Count;

    private JsonObject Members => members;

    internal override bool HidesMembers => _hasFields;

    public override IEnumerable<CelValue> Keys(CelBudget? budget)
    {
        foreach (var member in members)
        {
            if (IsHidden(member)) budget?.Work(CelLimits.WorkPerCost + CelBudget.StepsToRead(member.Key));
            else yield return _hasFields ? FieldNames.Escape(member.Key) ?? member.Key : member.Key;
        }
    }

    public override bool TryGet(in CelValue key, out CelValue value)
    {
        value = default;
        return key.Kind == CelKind.String && TryGetField(key.AsString, out value);
    }

    public override bool TryGetField(string name, out CelValue value)
    {
        value = default;
        if (!_hasFields)
        {
            if (!members.TryGetPropertyValue(name, out var entry)) return false;
            value = CelDocument.Of(entry, schema?.Element);
            return true;
        }

        // A field that is null counts as absent, and one that the schema does not have cannot be seen.
        if (name.Contains("__", StringComparison.Ordinal)) name = FieldNames.Unescape(name);
        if (!members.TryGetPropertyValue(name, out var node) || node is null || schema!.Find(name) is not { } field) return false;
        value = CelDocument.Of(node, field.Node);
        return true;
    }

    /// <summary>A member without the format of its schema, so that 1h and 60m differ.</summary>
    public CelValue AsWritten(string name) => CelDocument.Of(members[name]);

    /// <summary>Members that expressions cannot see are compared too, so <c>self == oldSelf</c> protects them.</summary>
    internal override bool IsEqualTo(CelMap other, CelBudget? budget)
    {
        if (!base.IsEqualTo(other, budget)) return false;
        if (!_hasFields) return true;
        foreach (var (name, node) in members.Where(IsHidden))
        {
            budget?.Work(name.Length + JsonExtent.Of(node).Bytes);
            if (other is not DocumentMap { Members: var others } || !others.TryGetPropertyValue(name, out var theirs)) return false;
            if (!JsonNode.DeepEquals(node, theirs)) return false;
        }

        return true;
    }

    private bool IsHidden(KeyValuePair<string, JsonNode?> member) =>
        _hasFields && (member.Value is null || schema!.Find(member.Key) is null);
}
