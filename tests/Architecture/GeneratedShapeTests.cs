using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json.Serialization;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests;

/// <summary>The generator describes every record and options type in src exactly as reflection does. This project does not reference the
/// libraries, so it calls them by name.</summary>
public sealed class GeneratedShapeTests
{
    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly AssemblyLoadContext Product = LoadProduct();

    [Fact]
    public void Every_record_has_a_generated_shape_that_equals_the_reflected_one() => Assert.All(
        TypesWhere(type => type is { BaseType.Name: "ApiRecord", HasGenericParameters: false }), type =>
        {
            var catalog = Call(Library("Api", "Records.RecordCatalogAttribute"), "Of", type.Assembly);
            var shape = Call(catalog, "ShapeOf", type);
            AssertSameMembers(Call(Library("Api", "Records.ReflectedRecords"), "ShapeOf", type), shape);
            var record = Run(shape, "Create");
            foreach (var member in Members(shape))
            {
                var property = type.GetProperty((string)Call(member, "get_PropertyName"))!;
                var value = Sample(property, record);
                member.GetType().GetMethod("Set")!.Invoke(member, [record, value]);
                Assert.True(value.Equals(property.GetValue(record)) && value.Equals(Call(member, "Get", record)), property.Name);
                if (property.PropertyType.IsInterface) Call(catalog, "CodecOf", property.PropertyType);
            }
        });

    [Fact]
    public void Every_options_type_has_a_generated_shape_that_equals_the_reflected_one() => Assert.All(TypesWhere(HasFlags), type =>
    {
        var shape = Call(Library("Hosting", "Options.OptionsCatalogAttribute"), "ShapeOf", type);
        AssertSameMembers(Call(Library("Hosting", "Options.OptionsShape"), "Reflected", type), shape);
        var options = Run(shape, "Create");
        foreach (var (index, member) in Members(shape).Index())
        {
            var property = type.GetProperty((string)Call(member, "get_PropertyName"))!;
            var value = Sample(property, options);
            var changed = Run(shape, "With", options, index, value);
            Assert.True(value.Equals(property.GetValue(changed)) && value.Equals(Run(shape, "Get", changed, index)), property.Name);
        }
    });

    [Fact]
    public void The_generated_lists_have_every_named_type() => Assert.All(
        TypesWhere(type => Has(type, "ApiTypeAttribute") || Has(type, "ApiKindAttribute")).GroupBy(type => type.Assembly), types =>
            Assert.Equal(types.ToHashSet(), [.. (Type[])Call(Library("Api", "Schema.SchemaRegistry"), "NamedTypesOf", types.Key)]));

    private static void AssertSameMembers(object reflected, object generated) =>
        Assert.Equal(Members(reflected).Select(Text), Members(generated).Select(Text));

    private static string Text(object? value) => value switch
    {
        null => "null",
        string or Type or ValueType => $"'{value}'",
        object[] items => $"[{string.Join(", ", items.Where(i => i is not (JsonAttribute or NullableAttribute)).Select(Text))}]",
        _ => string.Join(", ", value.GetType().GetProperties().Select(p => $"{p.Name}: {Text(p.GetValue(value))}")
            .Order(StringComparer.Ordinal)),
    };

    /// <summary>A value that the property does not have yet.</summary>
    private static object Sample(PropertyInfo property, object owner) =>
        (Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType) switch
        {
            var type when type == typeof(string) => property.Name,
            var type when type == typeof(bool) => property.GetValue(owner) is not true,
            var type when type == typeof(TimeSpan) => TimeSpan.FromTicks(123),
            { IsEnum: true } type => Enum.ToObject(type, 123),
            { IsPrimitive: true } type => Convert.ChangeType(123, type, CultureInfo.InvariantCulture),
            { IsArray: true } type => Array.CreateInstanceFromArrayType(type, 1),
            { IsInterface: true, GenericTypeArguments: [var item] } => Array.CreateInstance(item, 1),
            { IsInterface: true } type => Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments))!,
            var type => RuntimeHelpers.GetUninitializedObject(type),
        };

    private static object[] Members(object shape) => (object[])Call(shape, "get_Members");

    private static object Run(object shape, string function, params object[] arguments) =>
        ((Delegate)Call(shape, "get_" + function)).DynamicInvoke(arguments)!;

    /// <summary>Calls a method of an object or a type, and asserts that it has a result.</summary>
    private static object Call(object target, string method, params object[] arguments)
    {
        var result = (target as Type ?? target.GetType()).GetMethod(method, All)!.Invoke(target, arguments);
        if (result is null) Assert.Fail($"{method}({string.Join(", ", arguments)}) is null; see UsesGenerator in Directory.Build.targets");
        return result;
    }

    private static bool HasFlags(TypeDefinition type) => type.Properties.Any(p => Has(p, "FlagAttribute") || Has(p, "FlagGroupAttribute"));

    private static bool Has(IMemberDefinition member, string name) => member.CustomAttributes.Any(a => a.AttributeType.Name == name);

    private static Type Library(string project, string type) => Product
        .LoadFromAssemblyName(new AssemblyName($"MiniKube.Machinery.{project}")).GetType($"MiniKube.Machinery.{project}.{type}")!;

    private static List<Type> TypesWhere(Func<TypeDefinition, bool> matches)
    {
        List<Type> types = [];
        foreach (var project in Repository.SourceProjects())
        {
            using var module = ModuleDefinition.ReadModule(project.File);
            types.AddRange(module.GetTypes().Where(matches).Select(type =>
                Product.LoadFromAssemblyName(new AssemblyName(project.Assembly)).ManifestModule.ResolveType(type.MetadataToken.ToInt32())));
        }

        Assert.NotEmpty(types);
        return types;
    }

    /// <summary>One context for all projects. It finds their packages in the folders of the programs.</summary>
    private static AssemblyLoadContext LoadProduct()
    {
        var context = new AssemblyLoadContext(nameof(GeneratedShapeTests));
        context.Resolving += (_, name) => Repository.SourceProjects().OrderBy(project => project.Assembly != name.Name)
            .Select(project => Path.Combine(Path.GetDirectoryName(project.File)!, name.Name + ".dll"))
            .Where(File.Exists).Select(context.LoadFromAssemblyPath).FirstOrDefault();
        return context;
    }
}
