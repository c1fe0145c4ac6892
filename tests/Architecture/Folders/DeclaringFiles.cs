using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using MethodDefinition = Mono.Cecil.MethodDefinition;
using ModuleDefinition = Mono.Cecil.ModuleDefinition;
using TypeDefinition = Mono.Cecil.TypeDefinition;

namespace MiniKube.Architecture.Tests.Folders;

/// <summary>Tells from an assembly's symbol file which file of the project declares a type or a method.</summary>
internal sealed class DeclaringFiles
{
    /// <summary>The record that lists the files of a type in which it has no code, as for an enum or an interface.</summary>
    private static readonly Guid TypeDefinitionDocuments = new("932E74BC-DBA9-4478-8D46-0F32A7BAB3D3");

    private readonly Dictionary<MethodDefinition, string> _methods = [];
    private readonly Dictionary<TypeDefinition, string> _types = [];

    public DeclaringFiles(ModuleDefinition module, string project)
    {
        using var provider = MetadataReaderProvider.FromPortablePdbStream(File.OpenRead(Path.ChangeExtension(module.FileName, "pdb")));
        var symbols = provider.GetMetadataReader();
        var files = symbols.Documents
            .Select(handle => (Handle: handle, Path: symbols.GetString(symbols.GetDocument(handle).Name).Replace('\\', '/')))
            .Select(document => (document.Handle, Parts: document.Path.Split($"/{project}/")))
            .Where(document => document.Parts.Length > 1).ToDictionary(document => document.Handle, document => document.Parts[^1]);
        All = files.Values;
        foreach (var family in module.GetTypes().GroupBy(Outermost))
        {
            var methods = family.SelectMany(type => type.Methods).ToList();
            foreach (var method in methods)
            {
                var code = symbols.GetMethodDebugInformation(MetadataTokens.MethodDefinitionHandle((int)method.MetadataToken.RID));
                if (files.TryGetValue(code.Document, out var file)) _methods[method] = file;
            }

            var home = methods.Select(_methods.GetValueOrDefault).Concat(WithoutCode(symbols, family.Key).Select(files.GetValueOrDefault))
                .OfType<string>().MinBy(file => file.Length);
            if (home is not null) _types[family.Key] = home;
        }
    }

    public IEnumerable<string> All { get; }

    public static TypeDefinition Outermost(TypeDefinition type) => type.IsNested ? Outermost(type.DeclaringType) : type;

    /// <summary>Returns the file with the shortest name for a partial type, and null for a generated type.</summary>
    public string? Of(TypeDefinition type) => _types.GetValueOrDefault(Outermost(type));

    public string? Of(MethodDefinition method) => _methods.GetValueOrDefault(method) ?? Of(method.DeclaringType);

    private static List<DocumentHandle> WithoutCode(MetadataReader symbols, TypeDefinition type)
    {
        var records = symbols.GetCustomDebugInformation(MetadataTokens.TypeDefinitionHandle((int)type.MetadataToken.RID))
            .Select(symbols.GetCustomDebugInformation).Where(record => symbols.GetGuid(record.Kind) == TypeDefinitionDocuments);
        var documents = new List<DocumentHandle>();
        foreach (var record in records)
        {
            var rows = symbols.GetBlobReader(record.Value);
            while (rows.RemainingBytes > 0) documents.Add(MetadataTokens.DocumentHandle(rows.ReadCompressedInteger()));
        }

        return documents;
    }
}
