namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>The flags of the server on which validation depends.</summary>
public interface IValidationOptions
{
    bool AllowPrivileged { get; }
}
