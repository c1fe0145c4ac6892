using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Libraries;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The value of <c>device</c> in a selector. Attributes and capacities are converted when they are first read.</summary>
internal sealed class DeviceVariable(string driver, Device device) : CelMap
{
    private static readonly CelValue[] Fields = ["driver", "attributes", "capacity", "allowMultipleAllocations"];

    public override int Count => Fields.Length;

    private CelMap Attributes => field ??= ByDomain(device.Attributes, ValueOf);

    private CelMap Capacity => field ??= ByDomain(device.Capacity, c => QuantityLibrary.Of((c.Value ?? Quantity.Zero).Amount));

    public override IEnumerable<CelValue> Keys(CelBudget? budget) => Fields;

    public override bool TryGet(in CelValue key, out CelValue value)
    {
        value = (key.Kind == CelKind.String ? key.AsString : null) switch
        {
            "driver" => driver,
            "attributes" => Attributes,
            "capacity" => Capacity,
            "allowMultipleAllocations" => device.AllowMultipleAllocations == true,
            _ => CelValue.Null,
        };
        return value.Kind != CelKind.Null;
    }

    private static CelValue ValueOf(DeviceAttribute attribute) => attribute switch
    {
        { IntValue: { } number } => number,
        { BoolValue: { } flag } => flag,
        { StringValue: { } text } => text,
        { VersionValue: { } version } => SemverLibrary.Parse(version, isTolerant: false),
        _ => CelValue.Fail("unsupported attribute value"),
    };

    /// <summary>A name without a domain is in that of the driver.</summary>
    private DomainMap ByDomain<T>(IReadOnlyDictionary<string, T>? entries, Func<T, CelValue> convert)
    {
        if (entries is null) return new DomainMap([]);
        var domains = new Dictionary<string, Dictionary<CelValue, CelValue>>();
        foreach (var (name, entry) in entries)
        {
            var slash = name.IndexOf('/', StringComparison.Ordinal);
            var domain = slash < 0 ? driver : name[..slash];
            if (!domains.TryGetValue(domain, out var values)) domains[domain] = values = [];
            values[name[(slash + 1)..]] = convert(entry);
        }

        return new DomainMap(domains.ToDictionary(d => (CelValue)d.Key, d => (CelValue)new DictionaryMap(d.Value)));
    }

    /// <summary>An unknown domain reads as an empty map.</summary>
    private sealed class DomainMap(Dictionary<CelValue, CelValue> domains) : DictionaryMap(domains)
    {
        public override bool TryGet(in CelValue key, out CelValue value)
        {
            if (!base.TryGet(key, out value)) value = new DictionaryMap([]);
            return true;
        }

        internal override bool Contains(in CelValue key) => base.TryGet(key, out _);
    }
}
