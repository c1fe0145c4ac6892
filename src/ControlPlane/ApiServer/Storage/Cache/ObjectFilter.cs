using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Selects the objects of a list, watch or deletecollection by namespace, labels and fields. Immutable.</summary>
public sealed class ObjectFilter
{
    private readonly string _ns;
    private readonly string? _name;
    private readonly Selector _labels;
    private readonly (int Index, string Value, bool Negated)[] _fields;
    private readonly (int Index, string Value, bool Negated)[] _converted;

    /// <summary>The objects whose labels are matched only after the conversion. Null if a webhook cannot affect the result.</summary>
    private readonly Func<StoredObject, bool>? _defersLabels;

    /// <param name="ns">Empty for all.</param>
    /// <param name="isWatch">The feed applies the filter, and must not read the fields of <see cref="DeferredObjects"/>.</param>
    /// <param name="skipsConversion">Labels are matched as they are stored.</param>
    /// <exception cref="FormatException">The kind does not support selecting by a field.</exception>
    public ObjectFilter(ResourceDescriptor resource, string ns, Selector labels, FieldSelector fieldSelector, bool isWatch = false,
        bool skipsConversion = false)
    {
        _ns = ns;
        _labels = labels;
        if (resource.StoredAs?.Converter is not null && !labels.IsEverything && !skipsConversion)
            _defersLabels = isWatch ? static _ => true : resource.NeedsWebhook;
        var terms = new List<(int Index, string Value, bool Negated)>();
        string[] names = [.. resource.Strategy.SelectableFields.Keys];
        foreach (FieldRequirement r in fieldSelector.Requirements)
        {
            if (r.Field is "metadata.name" && !r.Negated && _name is null)
                _name = r.Value;
            else if (r.Field is "metadata.name")
                terms.Add((NameField, r.Value, r.Negated));
            else if (r.Field is "metadata.namespace")
                terms.Add((NamespaceField, r.Value, r.Negated));
            else if (Array.IndexOf(names, resource.Strategy.SelectableField(r.Field)) is var at and >= 0)
                terms.Add((at, r.Value, r.Negated));
            else
                throw new FormatException(names.Length > 0 || resource.IsCustom
                    ? $"field label not supported: {r.Field}"
                    : $"\"{r.Field}\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\"");
        }
        _converted = resource.StoredAs?.Converter is null && !(isWatch && resource.IsCustom) ? [] : [.. terms.Where(t => t.Index >= 0)];
        _fields = [.. terms.Except(_converted)];
    }

    private const int NameField = -1;
    private const int NamespaceField = -2;

    public string Namespace => _ns;

    /// <summary>The one name that can match, or null.</summary>
    public string? Name => _name;

    /// <summary>Everything in the namespace matches.</summary>
    public bool IsEverything => _name is null && _labels.IsEverything && _fields.Length == 0 && !NeedsConversion;

    /// <summary>Some fields or labels are known only after the object has been converted. <see cref="MatchesConverted"/> looks at
    /// them.</summary>
    public bool NeedsConversion => _converted.Length > 0 || _defersLabels is not null;

    /// <summary>The exclusive end of the namespace's key range ('0' follows '/'). Null for all namespaces.</summary>
    private string? End => _ns.Length == 0 ? null : _ns + "0";

    /// <summary>A field, for <see cref="ValueOf"/>, that has this value in all matching objects. Null if there is none.</summary>
    internal (int Field, string Value)? Required => _name is not null ? (NameField, _name)
        : Array.Find(_fields, term => !term.Negated) is { Value: not null } equal ? (equal.Index, equal.Value) : null;

    internal static string ValueOf(StoredObject obj, int index) => index switch
    {
        NameField => obj.Name,
        NamespaceField => obj.Namespace,
        _ => obj.Fields[index],
    };

    public bool MatchesConverted(StoredObject served) => (_defersLabels is null || _labels.Matches(served.Labels))
        && _converted.All(t => string.Equals(served.Fields[t.Index], t.Value, StringComparison.Ordinal) != t.Negated);

    /// <summary>At least the objects that this filter selects.</summary>
    public SortedObjects CandidatesIn(ObjectSnapshot snapshot) => snapshot.Within(Namespace, Name);

    public bool Matches(StoredObject obj)
    {
        if (_ns.Length > 0 && !string.Equals(obj.Namespace, _ns, StringComparison.Ordinal))
            return false;
        return MatchesSelectors(obj);
    }

    private bool MatchesSelectors(StoredObject obj)
    {
        if (_name is not null && !string.Equals(obj.Name, _name, StringComparison.Ordinal))
            return false;
        foreach ((int index, string value, bool negated) in _fields)
        {
            if (!negated && !obj.MayHave(index, value)) // all terms first, because reading a field may decode the object
                return false;
        }
        foreach ((int index, string value, bool negated) in _fields)
        {
            if (string.Equals(ValueOf(obj, index), value, StringComparison.Ordinal) == negated)
                return false;
        }
        return _labels.IsEverything || _labels.Matches(obj.Labels) || _defersLabels?.Invoke(obj) == true;
    }

    /// <summary>The matching objects of a snapshot, in order.</summary>
    /// <param name="from">Where to begin, as returned by <see cref="After"/>; null for the beginning.</param>
    public IEnumerable<StoredObject> Select(SortedObjects items, string? from = null)
    {
        string? low = _ns.Length == 0 ? from : $"{_ns}/{from}";
        if (_name is not null && (_ns.Length > 0 || items.Find(_name) is not null))
        {
            StoredObject? one = items.Find(StoredObject.KeyOf(_ns, _name));
            if (one is not null && Matches(one) && (from is null || SortedObjects.CompareKeys(one.Key, low) >= 0))
                yield return one;
            yield break;
        }
        foreach ((int index, string value, bool negated) in _fields)
            items = negated ? items : items.Narrow(index, value);
        foreach (StoredObject obj in items.Range(low, End))
            if (IsEverything || MatchesSelectors(obj))
                yield return obj;
    }

    /// <summary>Counts the given object and those that follow it in the namespace. Selectors are ignored.</summary>
    public int CountFrom(SortedObjects items, StoredObject first) =>
        (End is { } end ? items.CountBelow(end) : items.Count) - items.CountBelow(first.Key);

    /// <summary>The position after an object: its key within the namespace, and a character that keys cannot contain.</summary>
    public string After(StoredObject last) => (_ns.Length == 0 ? last.Key : last.Name) + "\0";
}
