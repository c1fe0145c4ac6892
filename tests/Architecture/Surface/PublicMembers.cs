using System.Globalization;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Lists what other programs can use of a library: the name of each type, and below it its base types and members.</summary>
internal static class PublicMembers
{
    public static IEnumerable<Entry> Of(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        return [.. module.GetTypes().Where(IsVisible).SelectMany(type => Members(type).Select(member => new Entry(type.FullName, member)))];
    }

    private static bool IsVisible(TypeDefinition type) =>
        type.IsPublic || ((type.IsNestedPublic || type.IsNestedFamily || type.IsNestedFamilyOrAssembly) && IsVisible(type.DeclaringType));

    private static IEnumerable<string> Members(TypeDefinition type) =>
    [
        "",
        .. type.Interfaces.Select(i => i.InterfaceType).Append(type.BaseType)
            .Where(b => b is not (null or { FullName: "System.Object" })).Select(b => ": " + Name(b)),
        .. type.Fields.Where(f => (f.IsPublic || f.IsFamily || f.IsFamilyOrAssembly) && !f.IsRuntimeSpecialName).Select(Field),
        .. type.Methods.Where(m => (m.IsPublic || m.IsFamily || m.IsFamilyOrAssembly) && !IsOverride(m)).Select(Method),
    ];

    /// <summary>Callers are bound to the method of the base class, so an override can be removed.</summary>
    private static bool IsOverride(MethodDefinition method) => method is { IsVirtual: true, IsNewSlot: false, IsStatic: false };

    /// <summary>The value of an enum's member is compiled into its callers.</summary>
    private static string Field(FieldDefinition field) => field.DeclaringType.IsEnum
        ? string.Create(CultureInfo.InvariantCulture, $"{field.Name} = {field.Constant}")
        : $"{(field.IsStatic ? "static " : "")}{field.Name}: {Name(field.FieldType)}";

    private static string Method(MethodDefinition method)
    {
        var generics = method.HasGenericParameters ? $"`{method.GenericParameters.Count}" : "";
        var parameters = string.Join(", ", method.Parameters.Select(p => $"{Name(p.ParameterType)} {p.Name}"));
        var result = Name(method.ReturnType) is not "Void" and var name ? ": " + name : "";
        return $"{(method.IsStatic ? "static " : "")}{method.Name}{generics}({parameters}){result}";
    }

    private static string Name(TypeReference type) => type switch
    {
        GenericInstanceType generic => $"{generic.Name.Split('`')[0]}<{string.Join(", ", generic.GenericArguments.Select(Name))}>",
        RequiredModifierType { ModifierType.Name: "IsExternalInit" } => "init",
        IModifierType modified => Name(modified.ElementType),
        ByReferenceType reference => "ref " + Name(reference.ElementType),
        ArrayType { IsVector: true } array => Name(array.ElementType) + "[]",
        _ => type.Name,
    };
}
