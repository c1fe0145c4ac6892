using System.Collections;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary>One flag of an options type: where its value goes, and its default.</summary>
/// <param name="With">Sets the flag in the given options, and returns them or a copy.</param>
internal sealed record FlagDefinition(FlagAttribute Flag, Type Type, object? Default, Func<object, object?, object> With)
{
    public string Name => Flag.Name;

    public bool IsSwitch => (Nullable.GetUnderlyingType(Type) ?? Type) == typeof(bool);

    public bool IsList => Type != typeof(string) && typeof(IEnumerable).IsAssignableFrom(Type);

    public bool IsPort => Name.Split('-')[^1] == "port";

    /// <summary>All flags of the type, in the order of their properties, those of groups included.</summary>
    /// <exception cref="InvalidOperationException">Two properties carry the same flag, or a group is null.</exception>
    public static IReadOnlyList<FlagDefinition> Of(object options, OptionsShape shape)
    {
        var found = Collect(options, shape).ToList();
        var twice = found.GroupBy(f => f.Name).FirstOrDefault(g => g.Count() > 1);
        return twice is null ? found : throw new InvalidOperationException($"flag --{twice.Key} is declared twice");
    }

    private static IEnumerable<FlagDefinition> Collect(object options, OptionsShape shape) => shape.Members.SelectMany((member, index) =>
    {
        var initial = shape.Get(options, index);
        if (member.Flag is { } flag)
            return [new FlagDefinition(flag, member.Type, initial, (target, value) => shape.With(target, index, value))];
        if (initial is null) throw new InvalidOperationException($"flag group {member.PropertyName} is null");
        return Collect(initial, shape.OfGroup(initial.GetType())).Select(inner => inner.Within(shape, index));
    });

    /// <summary>This flag of a group, as a flag of the type that has the group as its member.</summary>
    private FlagDefinition Within(OptionsShape outer, int index) => new(Flag, Type, Default, (options, value) =>
    {
        var group = outer.Get(options, index)!;
        var changed = With(group, value);
        return ReferenceEquals(group, changed) ? options : outer.With(options, index, changed);
    });
}
