using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary>Describes the options records of an assembly. Only for the code that <c>src/Generator</c> writes.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class OptionsCatalogAttribute : Attribute
{
    internal static OptionsShape? ShapeOf(Type type) =>
        type.Assembly.GetCustomAttribute<OptionsCatalogAttribute>()?.FindOptions(type.ToString());

    protected abstract OptionsShape? FindOptions(string name);
}

/// <param name="Flag">Null for a group of flags.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OptionsMember(string PropertyName, Type Type, FlagAttribute? Flag);

/// <summary>What <see cref="FlagBinder"/> knows about an options type.</summary>
/// <param name="Get">Reads the member with an index.</param>
/// <param name="With">Sets the member with an index. A generated shape returns a copy, and a reflected one the same object.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OptionsShape(
    Func<object> Create, OptionsMember[] Members, Func<object, int, object?> Get, Func<object, int, object?, object> With)
{
    /// <summary>A feature guard would also turn reflection off in other people's trimmed programs.</summary>
    [FeatureSwitchDefinition("MiniKube.GeneratedShapesOnly")]
    private static bool IsGeneratedOnly => AppContext.TryGetSwitch("MiniKube.GeneratedShapesOnly", out var isSet) && isSet;

    private bool IsReflected { get; init; }

    /// <exception cref="NotSupportedException">No shape was generated, and reflection is off.</exception>
    internal static OptionsShape Of(Type type) => OptionsCatalogAttribute.ShapeOf(type) ?? Reflected(type);

    /// <summary>For the options of programs that use this library without the source generator.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "FlagBinder keeps the type, and the program keeps its groups.")]
    internal static OptionsShape Reflected(Type type) => !IsGeneratedOnly
        ? Reflect(type)
        : throw new NotSupportedException($"{type} was not described by MiniKube.Generator, and reflection is off in this program");

    /// <summary>The groups of a reflected type are changed in place, because their properties may have no setter.</summary>
    internal OptionsShape OfGroup(Type type) => IsReflected ? Reflected(type) : Of(type);

    [RequiresUnreferencedCode("Reads an options type by reflection.")]
    private static OptionsShape Reflect(Type type)
    {
        var properties = Array.FindAll(type.GetProperties(BindingFlags.Public | BindingFlags.Instance),
            p => p.IsDefined(typeof(FlagAttribute)) || p.IsDefined(typeof(FlagGroupAttribute)));
        var members = Array.ConvertAll(properties, p => new OptionsMember(p.Name, p.PropertyType, p.GetCustomAttribute<FlagAttribute>()));
        return new OptionsShape(() => Activator.CreateInstance(type)!, members, Read, Write) { IsReflected = true };

        object? Read(object options, int index) => properties[index].GetValue(options);

        object Write(object options, int index, object? value)
        {
            properties[index].SetValue(options, value);
            return options;
        }
    }
}
