using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>Describes the records of an assembly. Only for the code that <c>src/Generator</c> writes.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class RecordCatalogAttribute : Attribute
{
    private static readonly Assembly Api = typeof(ApiRecord).Assembly;
    private static readonly RecordCatalogAttribute? BuiltIn = Api.GetCustomAttribute<RecordCatalogAttribute>();

    internal Type[] NamedTypes => ListNamedTypes();

    internal static RecordCatalogAttribute? Of(Assembly assembly) =>
        assembly == Api ? BuiltIn : assembly.GetCustomAttribute<RecordCatalogAttribute>();

    internal RecordShape? ShapeOf(Type record) => (RecordShape?)FindRecord(record.ToString());

    internal Codec? CodecOf(Type collection) => (Codec?)FindCollection(collection.ToString());

    /// <summary>The types that have a name in OpenAPI or a kind.</summary>
    protected abstract Type[] ListNamedTypes();

    /// <returns>A result of <see cref="RecordOf"/>, or null.</returns>
    protected abstract object? FindRecord(string key);

    /// <returns>A result of <see cref="ListOf"/> or <see cref="DictionaryOf"/>, or null if no member has this type.</returns>
    protected abstract object? FindCollection(string key);

    protected abstract Type FindType(int key);

    protected object ListOf<T>() => new ListCodec<T>(GetType().Assembly);

    protected object DictionaryOf<T>() => new DictionaryCodec<T>(GetType().Assembly);

    /// <param name="members">A line for each member, with tabs between its JSON name, its property, and the key of its type. Text is much
    /// smaller than the code that would say the same.</param>
    /// <param name="attributes">Creates the attributes of all members, with a null after those of each member.</param>
    protected object RecordOf(Type type, Func<ApiRecord> create, string members, Func<Attribute?[]> attributes)
    {
        var lines = members.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var byMember = new Lazy<List<Attribute[]>>(() => Split(attributes()));
        var shapes = new MemberShape[lines.Length];
        for (var i = 0; i < lines.Length; i++) shapes[i] = new Member(this, type, i, lines[i].Split('\t'), byMember);
        return new RecordShape(create, shapes);
    }

    private static List<Attribute[]> Split(Attribute?[] attributes)
    {
        List<Attribute[]> groups = [];
        for (int start = 0, end = 0; end < attributes.Length; end++)
        {
            if (attributes[end] is not null) continue;
            groups.Add(attributes[start..end]!);
            start = end + 1;
        }

        return groups;
    }

    private sealed class Member(RecordCatalogAttribute catalog, Type owner, int index, string[] columns, Lazy<List<Attribute[]>> attributes)
        : MemberShape(columns[0], columns[1], owner)
    {
        private readonly int _typeKey = int.Parse(columns[2], CultureInfo.InvariantCulture);

        public override Type Type => catalog.FindType(_typeKey);

        public override Attribute[] Attributes => attributes.Value[index];

        public override object? Get(object record) => ((ApiRecord)record).GetMember((uint)index);

        public override void Set(object record, object? value) => ApiRecord.InitMember((ApiRecord)record, (uint)index, value);
    }
}
