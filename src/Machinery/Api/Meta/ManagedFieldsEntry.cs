using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("The fields of an object that one client owns. Server-side apply uses it to detect conflicts.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry")]
public sealed partial record ManagedFieldsEntry : ApiRecord
{
    [Doc("The API version whose field names this entry uses, such as apps/v1.")]
    [JsonPropertyName("apiVersion"), Field(3)]
    public string? ApiVersion { get; init; }

    [Doc("Who set the fields.")]
    [JsonPropertyName("manager"), Field(1)]
    public string? Manager { get; init; }

    [Doc("Apply or Update.")]
    [JsonPropertyName("operation"), Field(2)]
    public string? Operation { get; init; }

    [Doc("When this manager last added, changed or removed a field.")]
    [JsonPropertyName("time"), Field(4)]
    public Time? Time { get; init; }

    [Doc("The format in which the owned fields are recorded; always FieldsV1.")]
    [JsonPropertyName("fieldsType"), Field(6)]
    public string? FieldsType { get; init; }

    [Doc("The owned fields as a tree: f:NAME is a field, and k:KEYS or v:VALUE is an item of a list.")]
    [JsonPropertyName("fieldsV1"), Field(7, As = "io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1")]
    public JsonElement? FieldsV1 { get; init; }

    [Doc("The subresource through which they were set.")]
    [JsonPropertyName("subresource"), Field(8)]
    public string? Subresource { get; init; }
}
