using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>Describes the records of programs that use this library without the source generator.</summary>
internal static class ReflectedRecords
{
    private const string Reason = "Reads a record by reflection.";
    private const string Kept = "A trimmed program without the generator keeps its own records.";

    /// <summary>A feature guard would also turn reflection off in other people's trimmed programs.</summary>
    [FeatureSwitchDefinition("MiniKube.GeneratedShapesOnly")]
    private static bool IsGeneratedOnly => AppContext.TryGetSwitch("MiniKube.GeneratedShapesOnly", out var isSet) && isSet;

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Kept)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Kept)]
    public static RecordShape ShapeOf(Type type) => IsGeneratedOnly ? throw NotGenerated(type) : Reflect(type);

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Kept)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Kept)]
    public static Codec CodecOf(Type collection, Assembly user) =>
        IsGeneratedOnly ? throw NotGenerated(collection) : CreateCodec(collection, user);

    private static NotSupportedException NotGenerated(Type type) =>
        new($"{type} was not described by MiniKube.Generator, and reflection is off in this program");

    [RequiresUnreferencedCode(Reason), RequiresDynamicCode(Reason)]
    private static RecordShape Reflect(Type type) => new(() => (ApiRecord)Activator.CreateInstance(type)!,
    [
        .. from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
           let json = property.GetCustomAttribute<JsonPropertyNameAttribute>()
           where json is not null
           select new Member(json.Name, property),
    ]);

    [RequiresUnreferencedCode(Reason), RequiresDynamicCode(Reason)]
    private static Codec CreateCodec(Type collection, Assembly user)
    {
        var codec = collection.GenericTypeArguments.Length == 1 ? typeof(ListCodec<>) : typeof(DictionaryCodec<>);
        return (Codec)Activator.CreateInstance(codec.MakeGenericType(collection.GenericTypeArguments[^1]), user)!;
    }

    [RequiresUnreferencedCode(Reason), RequiresDynamicCode(Reason)]
    private sealed class Member(string name, PropertyInfo property) : MemberShape(name, property.Name, property.DeclaringType!)
    {
        public override Type Type => property.PropertyType;

        public override Attribute[] Attributes => field ??= Attribute.GetCustomAttributes(property);

        public override bool IsSerialized => property.IsDefined(typeof(JsonPropertyNameAttribute), inherit: false);

        private Accessor Access =>
            field ??= (Accessor)Activator.CreateInstance(typeof(Accessor<,>).MakeGenericType(DeclaringType, Type), property)!;

        public override object? Get(object record) => Access.Get(record);

        public override void Set(object record, object? value) => Access.Set(record, value);
    }

    /// <summary>Calls a property through delegates. Calls through reflection would generate code for each property.</summary>
    private abstract class Accessor
    {
        public abstract object? Get(object record);

        public abstract void Set(object record, object? value);
    }

    private sealed class Accessor<TRecord, TValue>(PropertyInfo property) : Accessor
    {
        private Func<TRecord, TValue> Getter => field ??= property.GetMethod!.CreateDelegate<Func<TRecord, TValue>>();

        private Action<TRecord, TValue?> Setter => field ??= property.SetMethod!.CreateDelegate<Action<TRecord, TValue?>>();

        public override object? Get(object record) => Getter((TRecord)record);

        public override void Set(object record, object? value) => Setter((TRecord)record, value is null ? default : (TValue)value);
    }
}
