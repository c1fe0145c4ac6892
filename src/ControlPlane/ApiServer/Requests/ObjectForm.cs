using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The form in which a client requests objects.</summary>
public enum ObjectForm
{
    Full,
    Table,
    PartialMetadata,
}

internal static class ObjectForms
{
    /// <param name="schema">That of a built-in kind, unless only metadata is sent.</param>
    public static ProtobufForm InProtobuf(this ObjectForm form, SchemaNode schema) =>
        form == ObjectForm.PartialMetadata ? ProtobufForm.PartialMetadata : ProtobufForm.Of(schema);
}
