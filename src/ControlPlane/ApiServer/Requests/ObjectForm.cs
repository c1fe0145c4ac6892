namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The form in which a client requests objects.</summary>
public enum ObjectForm
{
    Full,
    Table,
    PartialMetadata,
}
