using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace MiniKube.Architecture.Tests.Folders;

/// <summary>A file uses a type that another file of its project declares. Both paths are relative to the project.</summary>
internal sealed record TypeUse(string File, string Type, string DeclaredIn);

/// <summary>Reads from a built project which of its files use which of its types, whether or not the source names them.</summary>
internal static partial class TypeUses
{
    /// <summary>Leaves out generated code.</summary>
    /// <param name="assembly">The built assembly, with its symbol file beside it.</param>
    /// <param name="project">The project's folder, relative to the repository.</param>
    public static List<TypeUse> Of(string assembly, string project)
    {
        using var resolver = new LenientResolver();
        using var module = ModuleDefinition.ReadModule(assembly, new ReaderParameters { AssemblyResolver = resolver });
        var files = new DeclaringFiles(module, project);
        var types = module.GetTypes().Where(type => files.Of(type) is not null).ToList();
        var compiled = types.SelectMany(type => InDeclaration(type).Select(used => (File: files.Of(type)!, Used: used))
            .Concat(type.Methods.SelectMany(method => InMethod(method).Select(used => (File: files.Of(method)!, Used: used)))));
        return
        [
            .. compiled.SelectMany(use => Parts(use.Used).OfType<TypeDefinition>().Select(used => (use.File, Used: used)))
                .Concat(Constants(types, files.All, project)).Distinct()
                .Select(use => (use.File, use.Used, DeclaredIn: files.Of(use.Used)))
                .Where(use => use.DeclaredIn is not null && use.DeclaredIn != use.File)
                .Select(use => new TypeUse(use.File, DeclaringFiles.Outermost(use.Used).Name.Split('`')[0], use.DeclaredIn!)).Distinct()
                .OrderBy(use => use.File, StringComparer.Ordinal).ThenBy(use => use.Type, StringComparer.Ordinal),
        ];
    }

    /// <summary>The compiler copies the value of a constant or of an enum's member, so only the source shows who uses it.</summary>
    private static IEnumerable<(string File, TypeDefinition Used)> Constants(
        List<TypeDefinition> types, IEnumerable<string> files, string project)
    {
        var owners = types.SelectMany(type => type.Fields).Where(field => field.IsLiteral)
            .ToLookup(field => $"{field.DeclaringType.Name}.{field.Name}", field => field.DeclaringType);
        return files.SelectMany(file => MemberAccess()
            .Matches(Comment().Replace(File.ReadAllText(Path.Combine(Repository.Root, project, file)), ""))
            .Select(match => owners[match.Value + match.Groups[1].Value].ToList())
            .Where(candidates => candidates.Count == 1).Select(candidates => (file, candidates[0])));
    }

    /// <summary>Leaves out the fields of closures and state machines: the methods that use them know their file.</summary>
    private static IEnumerable<TypeReference?> InDeclaration(TypeDefinition type) => type.Name.StartsWith('<') ? [] :
    [
        type.BaseType, .. type.Interfaces.Select(i => i.InterfaceType), .. type.Fields.Select(field => field.FieldType),
        .. InConstraints(type), .. InAttributes([type, .. type.Fields, .. type.Properties]),
    ];

    private static IEnumerable<TypeReference?> InMethod(MethodDefinition method) =>
    [
        method.ReturnType, .. method.Parameters.Select(parameter => parameter.ParameterType),
        .. InConstraints(method), .. InAttributes([method, .. method.Parameters]), .. method.HasBody ? InBody(method.Body) : [],
    ];

    private static IEnumerable<TypeReference?> InBody(MethodBody body) =>
    [
        .. body.Variables.Select(variable => variable.VariableType), .. body.ExceptionHandlers.Select(handler => handler.CatchType),
        .. body.Instructions.Select(instruction => instruction.Operand).OfType<MemberReference>().SelectMany(InOperand),
    ];

    private static IEnumerable<TypeReference?> InOperand(MemberReference operand) => operand switch
    {
        TypeReference type => [type],
        GenericInstanceMethod method => [method.DeclaringType, .. method.GenericArguments],
        _ => [operand.DeclaringType],
    };

    private static IEnumerable<TypeReference> InConstraints(IGenericParameterProvider owner) =>
        owner.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType);

    private static IEnumerable<TypeReference> InAttributes(IEnumerable<ICustomAttributeProvider> owners) => owners
        .SelectMany(owner => owner.CustomAttributes).SelectMany(attribute => attribute.ConstructorArguments
            .Concat(attribute.Properties.Select(property => property.Argument))
            .Select(argument => argument.Value).OfType<TypeReference>().Append(attribute.AttributeType));

    /// <summary>Takes a type such as <c>List&lt;Pod[]&gt;</c> apart.</summary>
    private static IEnumerable<TypeReference> Parts(TypeReference? type) => type switch
    {
        null => [],
        GenericInstanceType generic => generic.GenericArguments.SelectMany(Parts).Append(generic.ElementType),
        TypeSpecification wrapper => Parts(wrapper.ElementType),
        _ => [type],
    };

    [GeneratedRegex(@"\b[A-Z]\w*(?=(\.[A-Z]\w*))")]
    private static partial Regex MemberAccess();

    [GeneratedRegex(@"(?<!\S)//.*")]
    private static partial Regex Comment();

    /// <summary>The packages of a library are not beside it. An attribute that takes one of their enums loses its arguments.</summary>
    private sealed class LenientResolver : DefaultAssemblyResolver
    {
        public override AssemblyDefinition? Resolve(AssemblyNameReference name)
        {
            try
            {
                return base.Resolve(name);
            }
            catch (AssemblyResolutionException)
            {
                return null;
            }
        }
    }
}
